"""A load generator that runs while the service is changed, and a consistency check of the recorded requests."""
