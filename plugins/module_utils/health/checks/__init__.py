"""The health checks and the rules that evaluate them, one module per topic. ../catalogue.py describes the layout."""
