package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.container;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.inside;
import static dev.swarm.cli.e2e.stories.SharedOverlayFixture.resolvedAddressCount;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

@NeedsHosts
@FullSuiteOnly
final class DockerManagedOverlayIT {
  private static final String NETWORK = "shared";
  private static final int PORT = 8080;

  private static final String SERVER =
      "mkdir -p /tmp/www && echo $HOST > /tmp/www/index.html && exec httpd -f -p 80 -h /tmp/www";

  @Test
  void swarmDaemonWorkersShareOverlayAndIngressNetworksWithDockerEngineNodes() {
    try (TestEnvironment testEnvironment = TestEnvironment.open("stock-network")) {
      Host manager = testEnvironment.host("stock0");
      Host newer = testEnvironment.host("stock1");
      manager.engine().of(EngineKind.STOCK);
      Host first = testEnvironment.host("ours0");
      Host second = testEnvironment.host("ours1");
      List<Host> all = List.of(manager, newer, first, second);

      testEnvironment.journal().step("a stock swarm with workers of both kinds");
      all.parallelStream().forEach(host -> host.engine().start());
      manager.docker("swarm", "init", "--advertise-addr", manager.address()).ok();
      String token = manager.docker("swarm", "join-token", "-q", "worker").line();
      String[] join = {"swarm", "join", "--token", token, manager.address() + ":2377"};
      newer.docker(join).ok();
      for (Host nativeNode : List.of(first, second)) {
        nativeNode.daemon().start();
        nativeNode.daemon().docker(join).ok();
      }

      testEnvironment.journal().step("a service with a task on each node");
      manager.docker("network", "create", "-d", "overlay", "--attachable", NETWORK).ok();
      manager
          .docker(
              "service",
              "create",
              "-d",
              "--no-resolve-image",
              "--name",
              "web",
              "--mode",
              "global",
              "--network",
              NETWORK,
              "--publish",
              PORT + ":80",
              "--stop-grace-period",
              "1s",
              "--env",
              "HOST={{.Node.Hostname}}",
              "busybox",
              "sh",
              "-c",
              SERVER)
          .ok();

      testEnvironment.journal().step("everybody finds and reaches everybody");
      for (Host from : all) {
        for (Host to : all) {
          Poller.await(
              to + " answers " + from,
              LIMIT,
              () -> get(from, container(to, "{{.Names}}")).line().equals(to.name()));
        }
        Poller.await(
            from + " finds all four", LIMIT, () -> resolvedAddressCount(from, "tasks.web") == 4);
      }

      testEnvironment
          .journal()
          .step("our virtual address and every port of ours lead to all of them");
      Set<String> names =
          all.stream().map(Host::name).collect(Collectors.toCollection(TreeSet::new));
      String ask = "for i in $(busybox seq 40); do wget -q -O - http://web; done";
      assertEquals(
          names, inside(first, ask).ok().lines().collect(Collectors.toCollection(TreeSet::new)));
      for (Host entry : List.of(first, second)) {
        Set<String> answered = new TreeSet<>();
        Poller.await(
            "all answer at " + entry,
            LIMIT,
            () -> {
              answered.add(manager.page(entry, PORT).strip());
              assertEquals(names, answered);
              return true;
            });
      }

      testEnvironment
          .journal()
          .step("our node answers what a stock node's load balancer would send it");
      // The kernel may lack IPVS, so send from the namespace that Docker's load balancer uses.
      Path balancer = manager.disk().resolve("run/netns/ingress_sbox");
      String ports =
          "{{range .Services.web.Tasks}}{{if not .Info}}{{println .EndpointIP}}{{end}}{{end}}";
      Set<String> answers = new TreeSet<>();
      manager
          .docker("network", "inspect", "--verbose", "--format", ports, "ingress")
          .ok()
          .lines()
          .filter(Predicate.not(String::isBlank))
          .forEach(address -> answers.add(manager.page(balancer, address, PORT).strip()));
      assertEquals(Set.of(first.name(), second.name()), answers);

      testEnvironment.journal().step("a stock engine lists our tasks");
      String seen = newer.docker("network", "inspect", "--verbose", NETWORK).ok();
      for (Host nativeNode : List.of(first, second)) {
        assertTrue(seen.contains(container(nativeNode, "{{.Names}}")), seen);
      }

      testEnvironment
          .journal()
          .step("a container that is attached by hand finds the others at once");
      String[] run = {"run", "--rm", "--network", NETWORK, "busybox", "sh", "-c", ask};
      assertEquals(names, Set.copyOf(first.daemon().docker(run).ok().lines().toList()));

      testEnvironment.journal().step("a node is drained, and nobody turns to its task any more");
      manager.docker("node", "update", "--availability", "drain", second.name()).ok();
      for (Host from : List.of(manager, newer, first)) {
        Poller.await(
            from + " finds three", LIMIT, () -> resolvedAddressCount(from, "tasks.web") == 3);
      }

      testEnvironment
          .journal()
          .step("the manager is lost: the others tell each other what becomes of them");
      manager.powerOff();
      for (Host from : List.of(newer, first)) {
        Poller.await(
            from + " finds two", LIMIT, () -> resolvedAddressCount(from, "tasks.web") == 2);
      }
      assertEquals(first.name(), get(newer, container(first, "{{.Names}}")).line());
      newer.docker("kill", container(newer, "{{.ID}}")).ok();
      Poller.await("one is left", LIMIT, () -> resolvedAddressCount(first, "tasks.web") == 1);
    }
  }

  private static CommandResult get(Host from, String name) {
    return inside(from, "wget -q -O - http://" + name);
  }
}
