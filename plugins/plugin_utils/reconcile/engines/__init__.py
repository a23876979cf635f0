"""The key `objects` of mounts and auth methods: CAs, keys, roles, settings and certificates inside them."""
