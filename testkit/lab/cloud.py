"""Simulates a cloud's network inside the lab's hosts: IPv6, and a site behind a floating address."""

from testkit.lab.hosts import Lab

PRIVATE = "192.168.77.10"
JUMP_HOST = "vm"
# Moves the host's interface and address into a router namespace, and gives the host a private address. IPv6 is routed.
ROUTER = """
set -e
ip netns add router
ip link set eth0 netns router
ip link add eth0 type veth peer name inside netns router
ip netns exec router sh -e << END
echo 1 > /proc/sys/net/ipv4/ip_forward
echo 1 > /proc/sys/net/ipv6/conf/all/forwarding
echo 1 > /proc/sys/net/ipv6/conf/eth0/proxy_ndp
echo 0 > /proc/sys/net/ipv6/neigh/eth0/proxy_delay
ip link set eth0 up
ip link set inside up
ip address add {floating}/24 dev eth0
ip address add 192.168.77.1/24 dev inside
ip address add 2001:db8::ffff/64 dev eth0 nodad
ip address add fe80::1/64 dev inside nodad
ip route add default via {gateway}
ip route add {ipv6} dev inside
ip neighbour add proxy {ipv6} dev eth0
END
ip netns exec router nft --file - << END
table ip floating {{
  chain incoming {{ type nat hook prerouting priority dstnat; iif eth0 ip daddr {floating} dnat to {private}; }}
  chain outgoing {{ type nat hook postrouting priority srcnat; oif eth0 snat to {floating}; }}
  chain no_hairpin {{ type filter hook input priority filter; iif inside drop; }}
  chain no_direct_ssh {{ type filter hook forward priority filter; ip saddr {gateway} tcp dport 22 reject with tcp reset; }}
}}
END
ip link set eth0 up
ip address add {private}/24 dev eth0
ip address add {ipv6}/128 dev eth0 nodad
ip route add default via 192.168.77.1
ip -6 route add 2001:db8::/64 via fe80::1 dev eth0
"""


class CloudLab(Lab):
    """A lab with one node behind NAT, which refuses direct SSH. The network setup is lost when a host restarts."""

    def __init__(self) -> None:
        super().__init__()
        self.behind_nat = ""

    def ipv6(self, node: str) -> str:
        """Return the IPv6 address of a node."""
        return f"2001:db8::{self.addresses[node].rpartition('.')[2]}"

    def move_to_a_cloud(self, behind_nat: str) -> None:
        """Give the nodes IPv6 addresses, and add these to their /etc/hosts. Put one node behind 1:1 NAT without hairpinning.

        That node's lab address becomes its floating IP. It accepts SSH from JUMP_HOST, but not from this machine.
        """
        for node in set(self.nodes) - {behind_nat}:
            self.ssh(node, f"ip address add {self.ipv6(node)}/64 dev eth0 nodad")
        self.behind_nat = behind_nat
        addresses = {"floating": self.addresses[behind_nat], "ipv6": self.ipv6(behind_nat), "gateway": f"{self.subnet}.1"}
        self.ssh(behind_nat, ROUTER.format(private=PRIVATE, **addresses))
        records = "".join(f"{self.ipv6(node)} {node}.lab.test\n" for node in self.nodes)
        for node in self.nodes:  # from inside, because the files belong to root
            self.podman("exec", f"{self.resource}-{node}", "mount", "--options", "remount,rw,bind", "/etc/hosts")
            self.ssh(node, "grep -q 2001:db8 /etc/hosts || cat >> /etc/hosts", stdin=records)

    def ssh(self, node: str, command: str, *, check: bool = True, stdin: str = "") -> str:
        """Run a shell command on a host as root. Behind NAT, use the console."""
        if node != self.behind_nat:
            return super().ssh(node, command, check=check, stdin=stdin)
        return self.podman(
            "exec", "--interactive", f"{self.resource}-{node}", "bash", "-c", command, check=check, stdin=stdin
        )
