package dev.swarm.cli.e2e.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.host.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Copies of an application are scaled, damaged, moved and upgraded without an operator. */
@FullSuiteOnly
@NeedsHosts
@NeedsRealPrograms
@Tag("alone")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class UnattendedCopiesIT {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final List<Integer> PEERS = List.of(1, 2, 3);

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("unattended-copies");
  private final List<Host> hosts =
      IntStream.rangeClosed(1, 5).mapToObj(n -> lab.host("host" + n)).toList();
  private final Map<Integer, Process> running = new HashMap<>();
  private final Path names = lab.directory().resolve("names");
  private final String classPath =
      Stream.concat(
              Stream.of(lab.directory().toString()),
              Stream.of(System.getProperty("java.class.path").split(":", -1))
                  .filter(entry -> !entry.contains("swarm-cli")))
          .collect(Collectors.joining(":"));
  private List<String> psql = List.of();
  private int shift;

  @Test
  void copiesEndHealthyAndEvenAndNoShardRunsTwice() throws IOException {
    ExternalCommands.run(
            List.of(
                System.getProperty("java.home") + "/bin/javac",
                "-proc:none",
                "-cp",
                classPath,
                "-d",
                lab.directory().toString(),
                "src/test/java/dev/swarm/cli/e2e/embedding/ShardedApplication.java"))
        .ok();
    try (Postgres database = new Postgres(lab.directory())) {
      psql = database.client();
      UnaryOperator<String> query = sql -> Postgres.query(database.port, sql);
      assertEquals("", query.apply(ShardedApplication.SCHEMA));
      operate();

      assertEquals("", query.apply("SELECT * FROM writes WHERE held <> wanted"), "stale writes");
      assertEquals(
          "9",
          query.apply(
              "SELECT string_agg(DISTINCT shards::text, ',') FROM writes WHERE at >= (SELECT"
                  + " min(at) FROM writes WHERE shards = 9)"));
      Poller.await(
          "the reconciler has seen each task, and the removal of the first version's",
          LIMIT,
          () ->
              query
                  .apply(
                      "SELECT task FROM writes w WHERE NOT EXISTS (SELECT FROM reconciled WHERE"
                          + " task = w.task AND present = (w.shards = 9))")
                  .isEmpty());
    }
  }

  private void operate() throws IOException {
    lab.journal().step("three copies");
    publishNames();
    for (int copy : PEERS) {
      start(copy, 1);
    }
    await("managers=3 nodes=3 shards=[2, 2, 2] problems=[]");

    lab.journal().step("five copies, and three again");
    start(4, 1);
    start(5, 1);
    await("managers=3 nodes=5 shards=[1, 1, 1, 1, 2] problems=[]");
    stop(4, "TERM");
    stop(5, "KILL");
    await("managers=3 nodes=3 shards=[2, 2, 2] problems=[]");

    lab.journal().step("a forgotten copy returns");
    start(5, 1);
    await("managers=3 nodes=4");
    stop(5, "KILL");

    lab.journal().step("the leader dies, and loses its disk");
    int leader = leader();
    stop(leader, "KILL");
    FileTrees.delete(directory(leader));
    start(leader, 1);
    await("managers=3 nodes=3 shards=[2, 2, 2] problems=[]");

    lab.journal().step("all return with new addresses, two of them each other's");
    PEERS.forEach(copy -> stop(copy, "KILL"));
    shift = 1;
    publishNames();
    for (int copy : PEERS) {
      start(copy, 1);
    }
    await("managers=3 nodes=3 shards=[2, 2, 2] problems=[]");

    lab.journal().step("each is upgraded, and an old one restarts in between");
    restart(1, 2, "TERM");
    restart(leader() == 2 ? 2 : 3, 1, "KILL");
    restart(2, 2, "TERM");
    restart(3, 2, "TERM");
    await("managers=3 nodes=3 shards=[3, 3, 3] problems=[]");
  }

  private void restart(int copy, int version, String signal) throws IOException {
    stop(copy, signal);
    start(copy, version);
    await("managers=3");
    await("problems=[]");
  }

  private Host host(int copy) {
    return hosts.get(copy - 1 + shift);
  }

  private void publishNames() throws IOException {
    Files.write(names, PEERS.stream().map(copy -> host(copy).address() + " app-" + copy).toList());
  }

  private Path directory(int copy) {
    return lab.directory().resolve("copy" + copy);
  }

  private Path log(int copy) {
    return lab.logDirectory().resolve("copy" + copy + ".log");
  }

  private void start(int copy, int version) throws IOException {
    List<String> command =
        JavaCommand.onJre(
            JavaCommand.command(
                classPath,
                "-Djdk.net.hosts.file=" + names,
                "-Dlogback.configurationFile="
                    + Path.of("../examples/embedding/logging/logback.xml").toAbsolutePath(),
                ShardedApplication.class.getName(),
                directory(copy).toString(),
                "" + version));
    command.addAll(psql);
    Files.writeString(
        log(copy), "status starting\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    running.put(copy, host(copy).start(command, Map.of(), log(copy)));
  }

  private void stop(int copy, String signal) {
    Process process = Objects.requireNonNull(running.remove(copy));
    process
        .children()
        .forEach(jvm -> ExternalCommands.run(List.of("kill", "-" + signal, "" + jvm.pid())).ok());
    Poller.await("the JVM exits", LIMIT, () -> !process.isAlive());
  }

  private String status(int copy) {
    try {
      return Files.readAllLines(log(copy)).stream()
          .filter(line -> line.startsWith("status "))
          .toList()
          .getLast();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int leader() {
    return PEERS.stream()
        .filter(copy -> status(copy).startsWith("status LEADER"))
        .findFirst()
        .orElseThrow();
  }

  private void await(String expected) {
    Poller.await(
        "all peers report " + expected,
        LIMIT,
        () ->
            PEERS.stream().allMatch(copy -> status(copy).contains(expected))
                && PEERS.stream().anyMatch(copy -> status(copy).contains("LEADER")));
  }
}
