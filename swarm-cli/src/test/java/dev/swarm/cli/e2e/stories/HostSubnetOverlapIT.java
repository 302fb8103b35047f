package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.BusyboxImage;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests hosts whose own subnets overlap the swarm's address pool, and service discovery after the
 * only manager fails. Also tests hosts whose addresses and names change.
 */
@NeedsHosts
@FullSuiteOnly
final class HostSubnetOverlapIT {
  private static final int PORT = 8080;

  private static CommandResult doctor(Host host) {
    String program = DaemonProcess.program().toString();
    CommandResult commandResult =
        host.run(program, "-H", host.daemon().url(), "doctor", "--engine", host.engine().url());
    host.lab().journal().ran(commandResult);
    return commandResult;
  }

  @Test
  void subnetsAvoidHostNetworksAndDeadReplicasAreExcludedWithoutAManager() {
    try (TestEnvironment testEnvironment = TestEnvironment.open("host-networks")) {
      Host manager = testEnvironment.host("manager0");
      Host worker = testEnvironment.host("worker0");
      Host stopped = testEnvironment.host("worker1");
      Host dockerEngine = testEnvironment.host("stock0");
      manager.run("ip", "address", "add", "10.0.0.1/24", "dev", "eth0").ok();
      worker.run("ip", "address", "add", "10.0.1.7/24", "dev", "eth0").ok();

      testEnvironment.journal().step("the ingress network avoids the first manager's network");
      SwarmDriver swarm = SwarmDriver.init(manager);
      String subnet = "{{range .IPAM.Config}}{{.Subnet}}{{end}}";
      assertEquals(
          "10.0.1.0/24",
          manager.daemon().docker("network", "inspect", "-f", subnet, "ingress").line());

      testEnvironment.journal().step("a node whose network overlaps it joins");
      swarm.join(worker);
      String health = manager.swarm("health").out();
      assertTrue(
          health.contains("network ingress overlaps 10.0.1.0/24, which node worker0"), health);
      Poller.await(
          "doctor reports it", LIMIT, () -> doctor(worker).out().contains("failed   subnets"));

      testEnvironment.journal().step("the remedy is applied");
      manager.daemon().swarmWithInput("y", "network", "rm", "ingress").ok();
      manager.swarm("network", "create", "--ingress", "--subnet", "10.0.9.0/24", "ingress").ok();
      swarm.join(stopped);
      swarm.joinDockerEngine(dockerEngine);
      SharedOverlayFixture.create(manager);
      manager
          .swarm(
              "service",
              "create",
              "-d",
              "--name",
              "page",
              "-p",
              PORT + ":80",
              "--constraint",
              "node.hostname==manager0",
              "busybox",
              "httpd",
              "-f",
              "-h",
              "/www")
          .ok();
      swarm.awaitReplicas("web", 4);
      manager.run("ip", "route", "add", "10.0.1.0/24", "dev", "eth0").ok();
      worker.run("ip", "route", "add", "10.0.0.0/24", "dev", "eth0", "src", "10.0.1.7").ok();
      Poller.await(
          "a client in the former ingress subnet reaches the published port",
          LIMIT,
          () ->
              worker
                  .page(Path.of("/proc/self/ns/net"), "10.0.0.1", PORT)
                  .equals(BusyboxImage.PAGE));
      Poller.await("doctor passes", LIMIT, () -> doctor(worker).succeeded());
      assertTrue(doctor(dockerEngine).out().contains("already part of a Docker swarm"));

      testEnvironment.journal().step("one daemon stops and the only manager loses power");
      Poller.await(
          "all replicas resolve",
          LIMIT,
          () -> SharedOverlayFixture.resolvedAddressCount(worker, "tasks.web") == 4);
      stopped.daemon().stop();
      manager.powerOff();
      Poller.await(
          "one replica is left out",
          LIMIT,
          () -> SharedOverlayFixture.resolvedAddressCount(worker, "tasks.web") == 3);
      String requests =
          "for i in $(busybox seq 40); do busybox timeout 5 wget -q -O - http://web || exit 1;"
              + " done";
      Poller.await(
          "the VIP leads to the three reachable replicas only",
          LIMIT,
          () ->
              SharedOverlayFixture.inside(worker, requests)
                  .ok()
                  .lines()
                  .distinct()
                  .sorted()
                  .toList()
                  .equals(List.of("stock0", "worker0", "worker1")));
    }
  }

  private static void changeAddress(Host host, String to) {
    host.run(
            "sh",
            "-c",
            "ip -4 address flush dev eth0 && ip address add $0/24 dev eth0 && ip route add default"
                + " via 10.89.0.254",
            to)
        .ok();
  }

  @Test
  void nodesFollowTheirMachinesNewAddressesAndNames() {
    try (TestEnvironment testEnvironment = TestEnvironment.open("new-addresses")) {
      Host manager = testEnvironment.host("manager0");
      Host worker = testEnvironment.host("worker0");
      SwarmDriver swarm = SwarmDriver.init(manager);
      swarm.join(worker);
      SharedOverlayFixture.create(manager);
      SharedOverlayFixture.awaitOnly(manager, worker);

      testEnvironment.journal().step("the only manager returns without its literal address");
      manager.daemon().stop();
      changeAddress(manager, "10.89.0.101");
      manager.daemon().start();
      String problem = "node manager0 uses the address " + manager.address();
      Poller.await("health names it", LIMIT, () -> manager.swarm("health").out().contains(problem));
      manager.swarm("update", "--advertise-addr", "eth0").ok();

      testEnvironment.journal().step("it returns with a new address on the advertised interface");
      manager.daemon().stop();
      changeAddress(manager, "10.89.0.102");
      manager.daemon().start();
      Poller.await(
          "it follows",
          LIMIT,
          () -> manager.swarm("join-token", "worker").out().contains("10.89.0.102:2377"));

      testEnvironment.journal().step("the worker rejoins, and gets a new name and address");
      worker.swarm("join", "--rejoin", "10.89.0.102:2377").ok();
      worker.run("hostname", "renamed").ok();
      changeAddress(worker, "10.89.0.103");
      Poller.await(
          "node ls follows", LIMIT, () -> manager.swarm("node", "ls").out().contains("renamed"));
      Poller.await("the swarm is healthy", LIMIT, () -> manager.swarm("health").succeeded());
      Poller.await(
          "the overlay network uses both new addresses",
          LIMIT,
          () -> SharedOverlayFixture.get(worker, "on-manager0", "").line().equals("manager0"));
    }
  }
}
