"""Entry point of the `fedcloud` command on VMs that the role fedcloud_client has set up."""

from .fedcloud import cli

cli()
