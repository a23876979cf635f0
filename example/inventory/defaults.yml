# Keep this file. It gives defaults to the names, addresses and files of the service: docs/variables.md.
plugin: egi.secrets.defaults
