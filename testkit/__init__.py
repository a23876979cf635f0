"""The helpers of the tests, the Molecule scenarios, the benchmarks and the demo. docs/design.md describes the folders."""
