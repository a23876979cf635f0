# Keep this file. It provides the defaults for the names, addresses and files of the service. See docs/variables.md.
plugin: egi.secrets.defaults
