"""Makes a Debian host imitate Ubuntu 24.04. AppArmor's rules are compiled, but not enforced."""

from testkit.lab.hosts import Lab

COMPILED = "/run/rsyslogd-profile"  # the profile with its includes, as of the last reload
IMITATE = rf"""
set -e
apt-get update -qq
apt-get install -qq --yes --no-install-recommends rsyslog > /dev/null
# Only the parser: the package would load profiles into this machine's kernel.
(cd /opt && apt-get download -qq -o APT::Sandbox::User=root apparmor && dpkg-deb --extract apparmor_*.deb apparmor)
sed -i -E 's/^ID=.*/ID=ubuntu/; s/^NAME=.*/NAME=Ubuntu/; s/^VERSION_ID=.*/VERSION_ID=24.04/' /usr/lib/os-release

useradd --system --user-group --groups adm --no-create-home --shell /usr/sbin/nologin syslog
chown syslog:adm /var/spool/rsyslog
install --directory --group syslog --mode 0775 /var/log
systemctl stop syslog.socket rsyslog
rm -f /var/log/auth.log /var/log/syslog
cat > /etc/rsyslog.conf << 'END'
module(load="imuxsock")
$RepeatedMsgReduction on
$FileOwner syslog
$FileGroup adm
$FileCreateMode 0640
$Umask 0022
$PrivDropToUser syslog
$PrivDropToGroup syslog
$WorkDirectory /var/spool/rsyslog
$IncludeConfig /etc/rsyslog.d/*.conf
END
cat > /etc/rsyslog.d/50-default.conf << 'END'
auth,authpriv.* /var/log/auth.log
*.*;auth,authpriv.none -/var/log/syslog
END

mkdir -p /etc/apparmor.d/rsyslog.d /etc/systemd/system/rsyslog.service.d
printf 'profile rsyslogd /usr/sbin/rsyslogd {{\n  include if exists <rsyslog.d>\n}}\n' > /etc/apparmor.d/usr.sbin.rsyslogd
cat > /usr/lib/rsyslog/reload-apparmor-profile << 'END'
#!/bin/sh -e
parser="$(find /opt/apparmor -type f -name apparmor_parser) --config-file /dev/null --skip-kernel-load --skip-cache --quiet"
$parser /etc/apparmor.d/usr.sbin.rsyslogd
$parser --preprocess /etc/apparmor.d/usr.sbin.rsyslogd > {COMPILED}
END
chmod 0755 /usr/lib/rsyslog/reload-apparmor-profile
cat > /etc/systemd/system/rsyslog.service.d/00-ubuntu.conf << 'END'
[Service]
ExecStartPre=/usr/lib/rsyslog/reload-apparmor-profile
CapabilityBoundingSet=CAP_CHOWN CAP_DAC_OVERRIDE CAP_SETGID CAP_SETUID CAP_SYSLOG CAP_SYS_RESOURCE
NoNewPrivileges=yes
END
systemctl daemon-reload
systemctl start rsyslog
"""


def imitate(lab: Lab, host: str) -> None:
    """Make a host identify as Ubuntu, and set up rsyslog with Ubuntu's rules, user account and AppArmor hook."""
    lab.ssh(host, IMITATE)
