package dev.swarm.core.install.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.install.doctor.Finding.Status;
import dev.swarm.core.net.Subnet;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The fake host starts out healthy, with the oldest supported tools. */
class HostChecksTest {
  private static final List<SwarmPort> PORTS = SwarmPort.all(2377, 4789);

  private final Map<String, Host.Output> commands = new HashMap<>();
  private final Map<String, String> files =
      new HashMap<>(
          Map.of(
              "/proc/self/status", "Name:\tjava\nUid:\t0\t0\t0\t0\n",
              "/proc/sys/kernel/osrelease", "5.15.0-91-generic\n",
              "/proc/sys/net/bridge/bridge-nf-call-iptables", "1\n"));
  private final Host host =
      new Host() {
        @Override
        public Optional<Output> run(List<String> command, String input) {
          return Optional.ofNullable(commands.get(String.join(" ", command)));
        }

        @Override
        public Optional<String> read(String path) {
          return Optional.ofNullable(files.get(path));
        }
      };

  HostChecksTest() {
    prints("ip -V", "ip utility, iproute2-5.15.0, libbpf 0.5.0");
    prints("nft --version", "nftables v1.0.2 (Lester Gooch)");
    prints("conntrack --version", "conntrack v1.4.6 (conntrack-tools)");
    for (String command :
        List.of(
            "sysctl --version",
            "nsenter --version",
            "nft list tables",
            "unshare --net true",
            "unshare --net ip -batch -",
            "unshare --net nft -f -",
            "unshare --net conntrack -L")) {
      prints(command, "");
    }
  }

  private void prints(String command, String output) {
    commands.put(command, new Host.Output(0, output));
  }

  private static void assertOnly(Status status, String text, List<Finding> findings) {
    assertEquals(1, findings.size(), findings::toString);
    assertFinding(status, text, findings.getFirst());
  }

  private static void assertFinding(Status status, String text, Finding finding) {
    assertEquals(status, finding.status(), finding::toString);
    assertTrue(finding.text().contains(text), finding::toString);
    assertEquals(status.compareTo(Status.OK) > 0, !finding.remedy().isEmpty(), finding::toString);
  }

  @Test
  void healthyHostPassesToolKernelPortAndFirewallChecks() {
    assertOnly(Status.OK, "ip 5.15.0, nft 1.0.2, conntrack 1.4.6", ToolChecks.of(host));
    assertOnly(Status.OK, "Linux 5.15.0-91-generic", KernelChecks.of(host));
    assertOnly(Status.OK, "4789/udp", PortChecks.of(host, PORTS));
    assertFinding(Status.OK, "encrypted", KernelChecks.encryption(host));
    assertFinding(Status.OK, "no firewall", FirewallChecks.of(host, PORTS));
  }

  @Test
  void missingToolFailsOnlyTheToolCheckAndNamesItsPackage() {
    commands.remove("conntrack --version");
    commands.put("unshare --net conntrack -L", new Host.Output(127, ""));

    assertOnly(Status.FAILED, "apt install conntrack", ToolChecks.of(host));
    assertOnly(Status.OK, "Linux", KernelChecks.of(host));
  }

  @Test
  void outdatedIpCommandYieldsAWarning() {
    prints("ip -V", "ip utility, iproute2-ss200127");
    assertOnly(Status.WARNING, "ip is older than 5.15.0", ToolChecks.of(host));
  }

  @Test
  void missingKernelFeatureOrOldKernelIsReportedWithARemedy() {
    commands.put("nft list tables", new Host.Output(139, ""));
    assertOnly(Status.FAILED, "upgrade nftables", KernelChecks.of(host));

    prints("nft list tables", "");
    commands.put("unshare --net ip -batch -", new Host.Output(1, ""));
    assertOnly(Status.FAILED, "modprobe -a vxlan", KernelChecks.of(host));
    assertFinding(Status.WARNING, "IPsec", KernelChecks.encryption(host));

    prints("unshare --net ip -batch -", "");
    files.remove("/proc/sys/net/bridge/bridge-nf-call-iptables");
    assertOnly(Status.WARNING, "modprobe br_netfilter", KernelChecks.of(host));

    files.put("/proc/sys/kernel/osrelease", "4.19.0");
    assertOnly(Status.FAILED, "Linux 5.4 or newer", KernelChecks.of(host));
  }

  @Test
  void withoutRootThePrivilegedChecksAreNotReportedAsPassed() {
    files.put("/proc/self/status", "Uid:\t1000\t1000\t1000\t1000\n");

    assertOnly(Status.WARNING, "as root", KernelChecks.of(host));
    assertFinding(Status.SKIPPED, "root", FirewallChecks.of(host, PORTS));
  }

  @ParameterizedTest
  @CsvSource({
    "true, 20.10.24+dfsg1, false, inactive, OK, 20.10.24",
    "true, 19.03.15, false, inactive, WARNING, older than 20.10",
    "true, 28.5.2, false, inactive, OK, 28.5.2",
    "true, 29.0.0-rc.1, false, inactive, FAILED, 29.0.3 or newer",
    "true, 29.0.2, false, inactive, FAILED, 29.0.3 or newer",
    "true, 29.0.3, false, inactive, OK, 29.0.3",
    "true, 28.5.2, true, inactive, FAILED, rootless",
    "true, 28.5.2, false, active, FAILED, docker swarm leave",
    "true, 28.5.2, false, locked, FAILED, docker swarm leave",
    "false, 4.3.1, false, inactive, OK, container engine 4.3.1",
  })
  void enginesAreJudgedByVersionAndState(
      boolean docker, String version, boolean rootless, String swarm, Status status, String text) {
    assertOnly(
        status, text, EngineChecks.of(new EngineChecks.Engine(docker, version, rootless, swarm)));
  }

  @Test
  void portIsReportedInUseOnlyIfASocketListensOnIt() {
    files.put("/proc/net/tcp", " 0: 0100007F:0949 0100007F:D431 06 00000000:00000000");
    assertOnly(Status.OK, "2377/tcp", PortChecks.of(host, PORTS));

    files.put("/proc/net/tcp6", " 0: 00000000000000000000000000000000:0949 0:0000 0A 0:0");
    assertOnly(Status.FAILED, "port 2377 (tcp) is already in use", PortChecks.of(host, PORTS));
  }

  @Test
  void theDataPathPortOfAStoppedDaemonIsNotAConflict() {
    files.put("/proc/net/udp", " 7: 00000000:12B5 00000000:0000 07 00000000:00000000");
    assertOnly(Status.FAILED, "--data-path-port", PortChecks.of(host, PORTS));

    prints("ip netns list", "swarm-abc-def (id: 0)");
    assertOnly(Status.OK, "4789/udp", PortChecks.of(host, PORTS));
  }

  @Test
  void subnetsAndTheDataPathPortAreReadFromTheKernel() {
    prints("ip netns list", "other\nswarm-abc-def (id: 0)\n");
    prints(
        "ip -n swarm-abc-def address show br0",
        "    inet 10.0.1.2/24 scope global\n    inet 10.0.1.9/32 scope global");
    prints(
        "ip -n swarm-abc-def -d link show vxlan0",
        "    vxlan id 4097 srcport 0 0 dstport 7789 nolearning");

    assertEquals(
        List.of("10.0.1.0/24"), LocalOverlays.subnets(host).stream().map(Subnet::prefix).toList());
    assertEquals(Optional.of(7789), LocalOverlays.dataPathPort(host));
  }

  @Test
  void ufwCheckWarnsIfAPortIsOpenOnlyForTheWrongProtocol() {
    String status =
        """
        Status: active
        Default: deny (incoming), allow (outgoing), deny (routed)
        2000:3000/tcp              ALLOW IN    Anywhere
        4789/tcp                   ALLOW IN    10.0.0.0/24
        """;
    prints("ufw status verbose", status);
    Finding finding = FirewallChecks.of(host, PORTS);
    assertFinding(Status.WARNING, "port 4789 proto udp", finding);
    assertFalse(finding.text().contains("2377"), finding::toString);

    prints("ufw status verbose", status + "4789/udp  ALLOW IN  10.0.0.0/24\n");
    assertFinding(Status.OK, "except [7946/tcp, 7946/udp]", FirewallChecks.of(host, PORTS));
  }

  @Test
  void firewalldCheckWarnsIfTheDefaultRoutesZoneBlocksASwarmPort() {
    prints("firewall-cmd --state", "running");
    prints("ip route show default", "default via 10.0.0.1 dev ens3 proto dhcp");
    prints("firewall-cmd --get-zone-of-interface=ens3", "external\n");
    String list = "firewall-cmd --zone=external --list-all";

    prints(list, "  target: default\n  services: ssh\n  ports: 2377/tcp 53/udp 4789/tcp\n");
    assertFinding(
        Status.WARNING, "--zone=external --add-port=4789/udp", FirewallChecks.of(host, PORTS));

    prints(list, "  target: default\n  services: docker-swarm ssh\n  ports: \n");
    assertFinding(Status.OK, "has rules", FirewallChecks.of(host, PORTS));
  }

  @Test
  void defaultDropPolicyYieldsAWarningThatListsTheBlockedPorts() {
    prints("nft list chains", "type filter hook input priority filter; policy drop;");
    prints("nft --terse list ruleset", "tcp dport { 22, 2377 } accept");
    assertFinding(
        Status.WARNING,
        "nftables has no rule that opens [4789/udp",
        FirewallChecks.of(host, PORTS));

    prints("iptables -S INPUT", "-P INPUT DROP\n-A INPUT -p udp -m udp --dport 4789 -j ACCEPT\n");
    assertFinding(
        Status.WARNING,
        "iptables has no rule that opens [2377/tcp, 7946",
        FirewallChecks.of(host, PORTS));
  }

  @Test
  void unsynchronizedClockWarnsAndOffsetOverAMinuteFails() {
    prints("timedatectl show --property=NTPSynchronized", "NTPSynchronized=no\n");

    assertFinding(Status.WARNING, "set-ntp", ClockChecks.synchronization(host));
    assertFinding(
        Status.FAILED, "is 61 s behind", ClockChecks.offset("w1", Duration.ofSeconds(-61)));
    assertFinding(Status.OK, "is 3 s ahead", ClockChecks.offset("w1", Duration.ofSeconds(3)));
  }

  @Test
  void subnetOverlapIsAFailureAfterJoiningAndAWarningBefore() {
    List<Subnet> own = List.of(Subnet.parse("10.0.0.7/24").orElseThrow());
    List<Subnet> ingress = List.of(Subnet.parse("10.0.0.0/24").orElseThrow());
    List<Subnet> other = List.of(Subnet.parse("10.0.1.0/24").orElseThrow());

    assertOnly(
        Status.FAILED,
        "overlaps this host's network 10.0.0.0/24",
        SubnetChecks.of(own, ingress, true));
    assertOnly(Status.WARNING, "after this host has joined", SubnetChecks.of(own, ingress, false));
    assertOnly(Status.OK, "no overlay subnet overlaps", SubnetChecks.of(own, other, true));
  }
}
