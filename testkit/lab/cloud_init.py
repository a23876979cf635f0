"""The first boot of a VM with cloud-init. Its application copies a secret to /run/app-has."""

from testkit.lab.hosts import Lab
from testkit.waiting import wait_for

VM = "vm-job"
APPLICATION = """\
#cloud-config
write_files:
  - path: /etc/systemd/system/app.service
    content: |
      [Service]
      Type=oneshot
      RemainAfterExit=yes
      ExecStart=/bin/cp ${CREDENTIALS_DIRECTORY}/db_password /run/app-has
"""
# A container needs shared mounts and the NoCloud data source. By default, cloud-init would replace the SSH host keys.
SEED = """
cat > /etc/systemd/system/shared-mounts.service << END
[Unit]
DefaultDependencies=no
[Service]
ExecStart=/bin/mount --make-rshared /
[Install]
WantedBy=sysinit.target
END
systemctl enable --quiet shared-mounts.service
printf 'datasource_list: [NoCloud]\\nssh_deletekeys: false\\n' > /etc/cloud/cloud.cfg.d/99-lab.cfg
rm -rf /var/lib/cloud/* /etc/egi-secrets* /run/app-has
mkdir -p /var/lib/cloud/seed/nocloud
echo "instance-id: $(date +%s)" > /var/lib/cloud/seed/nocloud/meta-data
cat > /var/lib/cloud/seed/nocloud/user-data
"""


def install(lab: Lab, vm: str = VM) -> None:
    """Install cloud-init, as in a cloud image."""
    lab.ssh(vm, "apt-get update -qq && apt-get install -qq --yes --no-install-recommends cloud-init > /dev/null")


def first_boot(lab: Lab, user_data: str, vm: str = VM, *, start: bool = True) -> str:
    """Boot the VM with this user data. Return the state of the application. Without `start`, the user data must start it."""
    lab.ssh(vm, SEED, stdin=user_data)
    lab.reboot(vm)
    lab.ssh(vm, "cloud-init status --wait", check=False)

    def settled(unit: str) -> bool:
        return lab.ssh(vm, f"systemctl is-active {unit}", check=False).strip() in ("active", "failed")

    wait_for(lambda: settled("egi-secrets"), 120, "the unit to end")
    if start:
        lab.ssh(vm, "systemctl start app", check=False)
    else:
        wait_for(lambda: settled("app"), 60, "the user data to start the application")
    return lab.ssh(vm, "systemctl is-active app", check=False).strip()
