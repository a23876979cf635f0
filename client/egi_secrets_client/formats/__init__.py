"""The input and output of `fedcloud secret`: files, prompts and formats."""
