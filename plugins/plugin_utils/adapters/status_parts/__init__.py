"""Status reports for the optional components, one module each. ../part_reports.py describes their interface."""
