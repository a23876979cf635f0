"""What the stories, the benchmarks and the tests share. Its name is `shared`, because `molecule` is Molecule's own."""
