"""Scripts that are copied to the lab's hosts. Each is one file for Python 3.11, and imports nothing from testkit."""
