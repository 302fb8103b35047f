package dev.swarm.core.install.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.install.setup.Distribution.Format;
import dev.swarm.core.install.setup.HostFacts.State;
import dev.swarm.core.install.setup.SwarmFacts.LastHost;
import dev.swarm.core.install.setup.SwarmFacts.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class SetupPlannerTest {
  private final Machine one = new Machine(1);
  private final Machine two = new Machine(2);
  private final Machine worker = new Machine(3);
  private final List<Member> members = new ArrayList<>();
  private final List<Distribution> archives =
      new ArrayList<>(List.of(new Distribution("a.tar.gz", Format.TAR, "0.3.0", "amd64", 17, 300)));
  private List<String> interfaces = List.of();
  private Optional<DataPathEncryption> asked = Optional.empty();
  private Optional<DataPathEncryption> setting = Optional.empty();
  private boolean installDocker;

  private static final class Machine {
    final int number;
    String hostname;
    HostNetwork network;
    String platform = "Linux x86_64 glibc 2.36";
    String engine = "inactive";
    boolean hasApt = true;
    List<String> missing = List.of();
    List<String> disks = List.of();
    HostFacts.Daemon daemon = new HostFacts.Daemon(State.ABSENT, "", "");

    Machine(int number) {
      this.number = number;
      hostname = "node" + number;
      network =
          NetworkSelectorTest.host(
              "eth0 203.0.113." + number + "/24", "eth1 10.0.0." + number + "/24");
    }

    HostFacts facts() {
      return new HostFacts(
          "host" + number,
          hostname,
          new HostFacts.Software(
              HostPlatform.parse(platform).orElseThrow(),
              Set.of(Format.TAR),
              hasApt,
              missing,
              disks.stream().map(disk -> HostDisk.parse(disk).orElseThrow()).toList()),
          new HostFacts.Engine(engine, List.of()),
          daemon,
          network);
    }
  }

  private void join(Machine machine, State state, String version) {
    String id = "id" + machine.number;
    machine.daemon = new HostFacts.Daemon(state, version, id);
    members.removeIf(member -> member.id().equals(id));
    members.add(
        new Member(
            id,
            machine.hostname,
            version,
            true,
            state == State.MANAGER ? "10.0.0." + machine.number : "",
            new LastHost("", "10.0.0." + machine.number, List.of())));
  }

  /** Adds a node that is not ready, with the hostname of the first machine. */
  private Member lose(String id, String managerIp, LastHost lastHost) {
    members.add(new Member(id, one.hostname, "0.3.0", false, managerIp, lastHost));
    return members.getLast();
  }

  private SetupRequest request() {
    return new SetupRequest(
        List.of(one.facts(), two.facts()),
        List.of(worker.facts()),
        archives,
        installDocker,
        interfaces,
        Optional.empty(),
        asked);
  }

  private SetupPlan plan() {
    return SetupPlanner.setup(request(), new SwarmFacts(members, setting));
  }

  private void assertSteps(String... expected) {
    assertEquals(List.of(), plan().refusals());
    assertEquals(
        List.of(expected),
        plan().steps().stream()
            .map(step -> (step.action() + " " + step.address()).strip())
            .toList());
  }

  private void assertRefused(String message) {
    assertEquals(List.of(), plan().steps());
    assertTrue(plan().refusals().toString().contains(message), plan().refusals()::toString);
  }

  @Test
  void eachRepeatPlansOnlyWhatIsLeftAndNeverDemotesANamedHost() {
    assertSteps("INIT 10.0.0.1", "JOIN 10.0.0.2", "JOIN 10.0.0.3");
    join(two, State.MANAGER, "0.3.0");
    assertSteps("JOIN 10.0.0.1", "NONE", "JOIN 10.0.0.3");
    join(one, State.MEMBER, "0.3.0");
    assertSteps("PROMOTE", "NONE", "JOIN 10.0.0.3");
    join(one, State.MANAGER, "0.3.0");
    join(worker, State.MANAGER, "0.3.0");
    archives.clear();
    assertSteps("NONE", "NONE", "NONE");
  }

  @Test
  void aHostThatMayBeInAnotherSwarmPreventsAllChanges() {
    for (State state :
        List.of(State.REMNANTS, State.STOPPED, State.LOCKED, State.MEMBER, State.MANAGER)) {
      worker.daemon = new HostFacts.Daemon(state, "0.3.0", "other");
      assertRefused("host3: ");
    }
    join(one, State.MANAGER, "0.3.0");
    assertRefused("host3: the host is in another swarm");
    worker.daemon = one.daemon;
    assertRefused("has the node ID of host1");
    two.engine = "locked";
    assertRefused("swarm adopt --cluster");
  }

  @Test
  void eachHostNeedsAnArchiveThatItCanRun() {
    worker.platform = "Linux aarch64 glibc 2.36";
    assertRefused("a.tar.gz is for amd64");
    archives.add(new Distribution("b.tar.gz", Format.TAR, "0.3.0", "arm64", 38, 300));
    assertRefused("b.tar.gz needs glibc 2.38");
    archives.add(new Distribution("c.deb", Format.DEB, "0.3.0", "arm64", 17, 300));
    assertRefused("c.deb is a Debian package");
    worker.platform = "Linux aarch64";
    assertRefused("another C library");
    worker.platform = "Linux aarch64 glibc 2.38 /usr/bin/dpkg";
    assertEquals(Optional.of(archives.get(1)), plan().steps().getLast().install());
  }

  @Test
  void newNodesNeedTheSwarmsVersion() {
    two.daemon = new HostFacts.Daemon(State.INACTIVE, "0.2.0", "");
    assertRefused("host2: the host has Swarm 0.2.0, but the swarm needs 0.3.0");
    join(one, State.MANAGER, "0.2.0");
    assertRefused("host3: a.tar.gz has version 0.3.0, but the swarm runs 0.2.0");
    SetupPlan added = SetupPlanner.nodeAdd(request(), new SwarmFacts(members, setting));
    assertEquals(List.of(), added.refusals());
    assertTrue(added.warnings().getFirst().contains("the swarm runs 0.2.0"));
    worker.daemon = two.daemon;
    assertFalse(plan().steps().getLast().startsDaemon());
  }

  @Test
  void missingPackagesNeedTheFlagAndApt() {
    worker.missing = List.of("docker.io");
    assertRefused("--install-docker");
    installDocker = true;
    assertEquals(worker.missing, plan().steps().getLast().packages());
    worker.hasApt = false;
    assertRefused("lacks docker.io, and has no apt");
  }

  @Test
  void equalHostnamesStopSetupButNotNodeAdd() {
    worker.hostname = one.hostname;
    assertRefused("hostnamectl");
    join(one, State.MANAGER, "0.3.0");
    assertRefused("is also that of node id1");
    assertEquals(
        List.of(), SetupPlanner.nodeAdd(request(), new SwarmFacts(members, setting)).refusals());
  }

  @Test
  void withoutASharedNetworkTheUserChoosesOne() {
    worker.network = NetworkSelectorTest.host("ens3 203.0.113.3/24");
    assertRefused("share no private network");
    interfaces = List.of("eth0");
    assertRefused("the host has ens3 203.0.113.3");
    interfaces = List.of("203.0.113.0/24");
    assertRefused("Swarm 0.3.0 cannot encrypt all overlay traffic");
    asked = Optional.of(DataPathEncryption.OFF);
    assertSteps("INIT 203.0.113.1", "JOIN 203.0.113.2", "JOIN 203.0.113.3");
  }

  @Test
  void newSwarmIsEncryptedIfAnyOfItsAddressesIsPublic() {
    archives.set(0, new Distribution("a.tar.gz", Format.TAR, "0.5.0", "amd64", 17, 300));
    assertEquals(Optional.of(DataPathEncryption.PRIVATE_ONLY), plan().encryption());

    worker.network = NetworkSelectorTest.host("ens3 203.0.113.3/24");
    interfaces = List.of("eth1", "ens3");
    assertSteps("INIT 10.0.0.1", "JOIN 10.0.0.2", "JOIN 203.0.113.3");
    assertEquals(Optional.of(DataPathEncryption.ON), plan().encryption());

    asked = Optional.of(DataPathEncryption.PRIVATE_ONLY);
    assertRefused("host3: the address 203.0.113.3 is public");
  }

  @Test
  void onlyAPrivateOnlySwarmRefusesAPublicHost() {
    join(one, State.MANAGER, "0.3.0");
    interfaces = List.of("eth0");
    assertSteps("NONE", "JOIN 203.0.113.2", "JOIN 203.0.113.3");
    assertTrue(plan().warnings().toString().contains("not encrypted"));

    setting = Optional.of(DataPathEncryption.PRIVATE_ONLY);
    assertRefused("choose a private --interface, or decide on a manager");

    setting = Optional.of(DataPathEncryption.ON);
    assertSteps("NONE", "JOIN 203.0.113.2", "JOIN 203.0.113.3");
    assertFalse(plan().warnings().toString().contains("not encrypted"));
    asked = Optional.of(DataPathEncryption.OFF);
    assertRefused("applies only to a new swarm");
  }

  @Test
  void theFormerManagerOfAReinstalledHostIsFoundByItsAddressOrLoginAndIsDemoted() {
    join(two, State.MANAGER, "0.3.0");
    join(worker, State.MANAGER, "0.3.0");
    Member old = lose("old", "10.0.0.1", new LastHost("", "10.0.0.1", List.of("shop_data")));
    assertSteps("JOIN 10.0.0.1", "NONE", "NONE");
    assertEquals(List.of(new FormerMember(old, "host1")), plan().demotions());
    assertFalse(plan().warnings().toString().contains("4 managers"), plan().warnings()::toString);

    members.remove(old);
    old = lose("old", "10.0.0.9", new LastHost("host1", "10.0.0.9", List.of()));
    assertEquals(List.of(new FormerMember(old, "host1")), plan().demotions());
  }

  @Test
  void aFormerManagerIsAlsoDemotedAfterItsHostHasJoinedAgain() {
    List.of(one, two, worker).forEach(machine -> join(machine, State.MANAGER, "0.3.0"));
    Member old = lose("old", "10.0.0.1", new LastHost("", "10.0.0.1", List.of()));
    assertFalse(plan().changesNothing());

    members.remove(old);
    old = lose("old", "", old.lastHost());
    assertTrue(plan().changesNothing());
    assertEquals(List.of(new FormerMember(old, "host1")), plan().formerMembers());
  }

  @Test
  void aManagerThatMayReturnOnlyGetsAWarning() {
    join(two, State.MANAGER, "0.3.0");
    lose("elsewhere", "10.0.0.9", new LastHost("host9", "10.0.0.9", List.of()));
    lose("unready", "10.0.0.3", new LastHost("host3", "10.0.0.3", List.of()));
    worker.daemon = new HostFacts.Daemon(State.MANAGER, "0.3.0", "unready");
    members.add(
        new Member(
            "ready",
            "other",
            "0.3.0",
            true,
            "10.0.0.8",
            new LastHost("host1", "10.0.0.8", List.of())));
    assertSteps("JOIN 10.0.0.1", "NONE", "NONE");
    assertEquals(List.of(), plan().formerMembers());
    assertTrue(plan().warnings().toString().contains("(elsewhere) is not ready"));
  }

  @Test
  void anInstallationNeedsFreeSpaceAndADiskThatCanRunPrograms() {
    two.disks = List.of("/opt 855 rw,relatime");
    assertRefused("host2: /opt has 855 MiB free, but the installation needs 856 MiB");
    two.disks = List.of("/opt 856 rw,nosuid,noexec,relatime");
    assertRefused("host2: /opt is mounted with noexec");
    two.disks = List.of("/opt 856", "/usr/lib 0 ro,noexec", "/var/lib 255 rw");
    assertRefused("host2: /var/lib has 255 MiB free");
    two.disks = List.of("/opt 856", "/usr/lib 0 ro,noexec", "/var/lib 256 rw,noexec");
    assertEquals(List.of(), plan().refusals());

    two.disks = List.of("/opt 0 rw,noexec");
    two.daemon = new HostFacts.Daemon(State.INACTIVE, "0.3.0", "");
    assertEquals(List.of(), plan().refusals());
  }

  @Test
  void aPackageIsOnlyStagedInOpt() {
    Distribution deb = new Distribution("a.deb", Format.DEB, "0.3.0", "amd64", 17, 300);
    assertEquals(Optional.empty(), new HostDisk("/opt", 856, true).obstacle(deb));
    assertTrue(new HostDisk("/opt", 855, false).obstacle(deb).isPresent());
    assertTrue(new HostDisk("/usr/lib", 855, false).obstacle(deb).isPresent());
  }
}
