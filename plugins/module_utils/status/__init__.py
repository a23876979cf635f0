"""What show_status and ask_audit tell the operator. Runs on the controller."""
