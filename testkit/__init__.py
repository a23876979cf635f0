"""The helpers of the tests, the Molecule scenarios, the benchmarks and the demo. docs/code-map.md describes the folders."""
