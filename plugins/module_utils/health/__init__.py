"""The catalogue of health checks. The status, the heartbeat and the metrics show its results."""
