"""Programs that are copied whole to hosts. Each imports only itself, except that `migration` uses `backup`."""
