package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/**
 * Runs the same networks and services on a Docker swarm and on this project's, and compares what
 * the containers see. {@code network-scenario.txt} has the probes with Docker's results. Both
 * swarms must give those results, except as listed in {@code network-differences.txt}.
 */
@NeedsHosts
@FullSuiteOnly
final class NetworkDifferentialIT {
  private static final String SETUP = "$ docker ";
  private static final String RESULT = " => ";
  private static final String ENGINE_SERVER = "10.89.0.52";
  private static final String HOST_SERVER = "10.89.0.53";

  @Test
  void containersSeeTheSameNetworksAsInDocker() throws Exception {
    List<String> scenario = DifferentialIT.lines("network-scenario.txt");
    List<String> setup = scenario.stream().filter(line -> line.startsWith(SETUP)).toList();
    Map<String, String> inDocker =
        results(scenario.stream().filter(line -> !line.startsWith(SETUP)).toList());
    Map<String, String> inSwarm = new LinkedHashMap<>(inDocker);
    results(List.copyOf(DifferentialIT.explained("network-differences.txt").keySet()))
        .forEach((probe, result) -> {
          assertTrue(inDocker.containsKey(probe), "not in the scenario: " + probe);
          assertNotEquals(inSwarm.put(probe, result), result, "not a difference: " + probe);
        });
    try (TestEnvironment testEnvironment = TestEnvironment.open("network-differential");
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      startUpstreamServers(testEnvironment);
      DifferentialTestSwarm docker = swarm(testEnvironment, "docker", true);
      DifferentialTestSwarm swarm = swarm(testEnvironment, "swarm", false);
      Future<String> dockerErrors = threads.submit(() -> run(docker, setup, inDocker));
      Future<String> swarmErrors = threads.submit(() -> run(swarm, setup, inSwarm));

      assertEquals("", dockerErrors.get() + swarmErrors.get());
    }
  }

  private static Map<String, String> results(List<String> lines) {
    Map<String, String> results = new LinkedHashMap<>();
    for (String line : lines) {
      String[] parts = line.split(RESULT, 2);
      results.put(parts[0], parts[1]);
    }
    return results;
  }

  /** Starts DNS and web servers on an outside host. It is the lab's first host, 10.89.0.1. */
  private static void startUpstreamServers(TestEnvironment testEnvironment) throws IOException {
    Files.writeString(
        testEnvironment.directory().resolve("resolv.conf"),
        "nameserver " + HOST_SERVER + "\nsearch host.invalid\noptions rotate\n");
    Host outside = testEnvironment.host("outside");
    String[] servers = {
      "engine=" + ENGINE_SERVER,
      "host=" + HOST_SERVER,
      "first=10.89.0.61",
      "second=10.89.0.62",
      "third=10.89.0.63"
    };
    for (String server : servers) {
      outside.run("ip", "addr", "add", server.split("=", 2)[1] + "/24", "dev", "eth0").ok();
    }
    var _ = outside.start(FakeUpstreamDns.program(servers), Map.of(), outside.log("dns"));
    Poller.await(
        "the upstream servers listen",
        SwarmDriver.LIMIT,
        () ->
            outside.run("ss", "-Hlun", "sport", "=", "53").ok().lines().count() == servers.length);
    Files.writeString(outside.disk().resolve("index.html"), "outside\n");
    List<String> web = List.of("busybox", "httpd", "-f", "-h", outside.disk().toString());
    var _ = outside.start(web, Map.of(), outside.log("web"));
  }

  /** Only the manager's engine has DNS settings of its own: some as flags, some in its file. */
  private static DifferentialTestSwarm swarm(
      TestEnvironment testEnvironment, String name, boolean docker) throws IOException {
    Host manager = testEnvironment.host(name + "0");
    String config = "{\"dns\":[\"" + ENGINE_SERVER + "\"],\"dns-search\":[\"engine.invalid\"]}";
    manager
        .engine()
        .with("--config-file=" + Files.writeString(manager.disk().resolve("daemon.json"), config))
        .with("--dns-opt=edns0");
    return new DifferentialTestSwarm(manager, testEnvironment.host(name + "1"), docker);
  }

  /** Returns a line for each probe with an unexpected result. */
  private static String run(
      DifferentialTestSwarm swarm, List<String> setup, Map<String, String> expected) {
    swarm.start();
    setup.forEach(line -> swarm.docker(line.substring(SETUP.length()).split(" ", -1)).ok());
    swarm.awaitContainers((int) setup.stream().filter(line -> line.contains(" busybox ")).count());
    swarm.startIn("side", FakeUpstreamDns.program("sidecar=127.0.0.1"));
    List<String> errors = new ArrayList<>();
    expected.forEach((probe, result) -> {
      String[] parts = probe.split(": ", 2);
      try {
        // DNS records and routes take time to propagate. After one error, stop waiting.
        Poller.await(
            probe,
            errors.isEmpty() ? SwarmDriver.LIMIT : Duration.ZERO,
            () -> {
              assertEquals(result, swarm.probe(parts[0], parts[1]));
              return true;
            });
      } catch (AssertionError e) {
        errors.add(swarm + ": " + e.getMessage() + "\n");
      }
    });
    return String.join("", errors);
  }
}
