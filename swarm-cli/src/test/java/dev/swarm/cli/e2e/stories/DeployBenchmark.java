package dev.swarm.cli.e2e.stories;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.LatencyRecorder;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures how long {@code stack deploy --detach} takes for 50 services, from the client's start to
 * its exit, against {@code docker stack deploy} on Docker's swarm. The services have no replicas,
 * so that starting containers does not compete for the CPU. {@code -Dswarm.deploy.earlier} names
 * the launcher of an earlier version to compare with as well.
 */
@NeedsHosts
final class DeployBenchmark {
  private static final int SERVICES = 50;
  private static final int ROUNDS = 7;

  private record Side(
      Function<String[], CommandResult> client, LatencyRecorder create, LatencyRecorder update) {
    Side(Function<String[], CommandResult> client) {
      this(client, new LatencyRecorder(), new LatencyRecorder());
    }

    void measure(String stack, Path first, Path second) throws Exception {
      create.measure(() -> deploy(stack, first));
      update.measure(() -> deploy(stack, second));
      client.apply(new String[] {"stack", "rm", stack}).ok();
    }

    private void deploy(String stack, Path file) {
      client
          .apply(
              new String[] {
                "stack", "deploy", "--resolve-image=never", "-c", file.toString(), stack
              })
          .ok();
    }
  }

  @Test
  void fiftyServicesAreAccepted(@TempDir Path directory) throws Exception {
    Path first = Files.writeString(directory.resolve("1.yml"), stack(1));
    Path second = Files.writeString(directory.resolve("2.yml"), stack(2));
    try (TestEnvironment lab = TestEnvironment.open("deploy-speed")) {
      Host stock = lab.host("stock");
      stock.engine().of(EngineKind.NEWER).start();
      stock.docker("swarm", "init", "--advertise-addr", stock.address()).ok();
      Map<String, Side> others = new TreeMap<>(Map.of("Docker", new Side(stock::docker)));
      String earlier = System.getProperty("swarm.deploy.earlier", "");
      if (!earlier.isEmpty()) {
        Host host = lab.host("earlier");
        host.daemon().useLauncher(Path.of(earlier));
        others.put("the earlier version", swarm(host));
      }
      Side ours = swarm(lab.host("ours"));
      for (int round = 0; round < ROUNDS; round++) {
        ours.measure("s" + round, first, second);
        for (Side other : others.values()) {
          other.measure("s" + round, first, second);
        }
      }
      others.forEach(
          (name, other) -> {
            lab.journal().compared("a new stack against " + name, ours.create(), other.create(), 1);
            lab.journal().compared("an update against " + name, ours.update(), other.update(), 1);
          });
    }
  }

  private static Side swarm(Host host) {
    host.engine().of(EngineKind.NEWER);
    SwarmDriver.init(host);
    // Docker's client detaches by default, and its older versions reject the flag.
    return new Side(
        words ->
            host.swarm(
                Stream.concat(Stream.of(words), Stream.of("--detach=true"))
                    .toArray(String[]::new)));
  }

  private static String stack(int version) {
    return IntStream.range(0, SERVICES)
        .mapToObj(
            i ->
                "  s%d: {image: bb, environment: {V: '%d'}, deploy: {replicas: 0}}\n"
                    .formatted(i, version))
        .collect(Collectors.joining("", "version: '3.8'\nservices:\n", ""));
  }
}
