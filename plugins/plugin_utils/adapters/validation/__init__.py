"""The checks of the action validate, one module for each subject."""
