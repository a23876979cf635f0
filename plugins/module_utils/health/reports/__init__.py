"""The types of the reports that the checks read. They list only the fields in use; ../parsing.py enforces them."""
