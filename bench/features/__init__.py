"""Times each feature through the interface that people call. Run: python -m bench.features."""
