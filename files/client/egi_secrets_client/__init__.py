"""The commands for users: docs/client.md. The modules are internal, and a release may change them.

Each row imports only from the rows below it:

    fedcloud.py, secrets_for_vm.py    the two commands
    commands/                         the subcommands of `fedcloud`
    formats/, store/, vm/             input and output; secrets and lockers; user data
    base/                             settings, transport and logins

The package runs with Python 3.9. `get` must start fast, so slow modules are imported where they are used.
.ci/embed.py joins secrets_for_vm.py and the modules that it imports into the single file files/delivery/secrets-for-vm.
"""
