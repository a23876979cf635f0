"""Files, commands, HTTP, metrics and audit files, for all code on hosts. It imports only the standard library."""
