"""Changes of the cluster: the lock of a run, health, members, releases and restarts. Runs on the controller."""
