"""The subcommands of `fedcloud`. group.py lists those of `fedcloud secret`."""
