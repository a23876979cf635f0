"""The hosts of a lab: their playbooks, faults, load, users and observers."""
