"""The command-line tools for users (see docs/client.md). All modules are internal, and may change in any release.

The package has four layers, and each imports only from the layers below it:

    fedcloud.py, secrets_for_vm.py    the two commands
    commands/                         the subcommands of `fedcloud`
    formats/, store/, vm/             input and output; secrets and lockers; user data
    base/                             settings, transport and logins

The package runs with Python 3.9. `get` must start fast, so slow modules are imported where they are used.
.ci/embed.py joins secrets_for_vm.py and the modules that it imports into the single file files/delivery/secrets-for-vm.
"""
