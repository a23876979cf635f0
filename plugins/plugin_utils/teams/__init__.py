"""Teams that keep their own secrets. Only used if the inventory declares one."""
