---
argument_specs: {}  # the role is internal: see README.md
