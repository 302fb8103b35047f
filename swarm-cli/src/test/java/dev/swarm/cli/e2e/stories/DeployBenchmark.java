package dev.swarm.cli.e2e.stories;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.LatencyRecorder;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Measures how long {@code stack deploy --detach} takes for 50 services, from the client's start to
 * its exit, against {@code docker stack deploy} on Docker's swarm. The services have no replicas,
 * so that starting containers does not compete for the CPU. Each has its own image in a registry on
 * the first host, which both clients query unless {@code --resolve-image} is {@code never}. {@code
 * -Dswarm.deploy.earlier} names the launcher of an earlier version to compare with as well.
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

    void measure(String stack, String resolve, Path first, Path second) throws Exception {
      create.measure(() -> deploy(stack, resolve, first));
      update.measure(() -> deploy(stack, resolve, second));
      client.apply(new String[] {"stack", "rm", stack}).ok();
    }

    private void deploy(String stack, String resolve, Path file) {
      client
          .apply(
              new String[] {
                "stack", "deploy", "--resolve-image=" + resolve, "-c", file.toString(), stack
              })
          .ok();
    }
  }

  @ParameterizedTest
  @CsvSource({"1, never, 0", "3, never, 0", "1, always, 0", "1, always, 10"})
  void fiftyServicesAreAccepted(
      int managers, String resolve, int registryMillis, @TempDir Path directory) throws Exception {
    Path first = Files.writeString(directory.resolve("1.yml"), stack(1));
    Path second = Files.writeString(directory.resolve("2.yml"), stack(2));
    try (TestEnvironment lab =
        TestEnvironment.open("deploy-%d-%s-%d".formatted(managers, resolve, registryMillis))) {
      Map<String, Side> others =
          new TreeMap<>(Map.of("Docker", docker(hosts(lab, "stock", managers, registryMillis))));
      String earlier = System.getProperty("swarm.deploy.earlier", "");
      if (!earlier.isEmpty()) {
        others.put(
            "the earlier version",
            swarm(hosts(lab, "earlier", managers, registryMillis), Path.of(earlier)));
      }
      Side ours = swarm(hosts(lab, "ours", managers, registryMillis), DaemonProcess.program());
      for (int round = 0; round < ROUNDS; round++) {
        ours.measure("s" + round, resolve, first, second);
        for (Side other : others.values()) {
          other.measure("s" + round, resolve, first, second);
        }
      }
      others.forEach((name, other) -> {
        lab.journal().compared("a new stack against " + name, ours.create(), other.create(), 1);
        lab.journal().compared("an update against " + name, ours.update(), other.update(), 1);
      });
    }
  }

  private static String stack(int version) {
    return IntStream.range(0, SERVICES)
        .mapToObj(i ->
            "  s%d: {image: 'localhost:5000/a:%d', environment: {V: '%d'}, deploy: {replicas: 0}}\n"
                .formatted(i, i, version))
        .collect(Collectors.joining("", "version: '3.8'\nservices:\n", ""));
  }

  private static List<Host> hosts(TestEnvironment lab, String name, int count, int registryMillis) {
    List<Host> hosts = IntStream.range(0, count).mapToObj(i -> lab.host(name + i)).toList();
    hosts.forEach(host -> host.engine().start());
    Path log = hosts.getFirst().log("registry");
    var _ =
        hosts
            .getFirst()
            .start(
                ExternalCommands.java(RegistryProgram.class),
                Map.of("DELAY_MILLIS", "" + registryMillis),
                log);
    Poller.await(
        "the registry", Duration.ofMinutes(1), () -> Files.readString(log).contains("listening"));
    return hosts;
  }

  private static Side docker(List<Host> hosts) {
    form(hosts, (host, words) -> host.docker(("swarm " + words).split(" ")));
    return new Side(hosts.getFirst()::docker);
  }

  private static Side swarm(List<Host> hosts, Path launcher) {
    hosts.forEach(host -> host.daemon().useLauncher(launcher).start());
    form(hosts, (host, words) -> host.swarm(words.split(" ")));
    // Docker's client detaches by default, and its older versions reject the flag.
    return new Side(words ->
        hosts
            .getFirst()
            .swarm(
                Stream.concat(Stream.of(words), Stream.of("--detach=true"))
                    .toArray(String[]::new)));
  }

  private static void form(List<Host> hosts, BiFunction<Host, String, CommandResult> run) {
    Host first = hosts.getFirst();
    run.apply(first, "init --advertise-addr " + first.address()).ok();
    String token = run.apply(first, "join-token -q manager").line();
    for (Host host : hosts.subList(1, hosts.size())) {
      run.apply(host, "join --token " + token + " " + first.address() + ":2377").ok();
    }
  }
}
