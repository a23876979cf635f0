"""`make demo`: three servers on loopback, with the real configuration. See docs/lab.md#the-demo."""
