"""One file for each subject, with its checks and their rules. ../catalogue.py describes these files."""
