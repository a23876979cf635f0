"""Helpers of the scenarios, benchmarks and tests. The package is called `shared`, because `molecule` is taken."""
