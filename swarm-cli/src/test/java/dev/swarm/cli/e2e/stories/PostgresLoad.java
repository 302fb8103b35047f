package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A client outside the swarm that keeps inserting rows into Postgres on whichever host runs it, and
 * checks that none are lost. It stops when its host is powered off.
 */
final class PostgresLoad {
  static final String PASSWORD = "correct-horse";

  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final String PSQL = RealImages.postgresServer().resolveSibling("psql").toString();
  private static final String PAYLOAD = "repeat(md5(id::text), 32)";
  private static final int ROWS_PER_MEGABYTE = 1024;

  /** Appends each acknowledged ID to a file. IDs are random, so a lost one cannot reappear. */
  private static final String WRITER =
      """
      while :; do
        echo 'INSERT INTO orders VALUES (gen_random_uuid()) RETURNING id \\watch 0.05' |
          "$0" -XqAt "$1" >>"$2"
        sleep 0.5
      done
      """;

  private final Host client;
  private final int fillerRows;
  private final Path acknowledged;

  /** Fills the database on {@code first} with that much data, and starts the client. */
  PostgresLoad(Host client, Host first, List<Host> servers, int megabytes) {
    this.client = client;
    fillerRows = megabytes * ROWS_PER_MEGABYTE;
    acknowledged = client.disk().resolve("acknowledged");
    awaitServer(first);
    query(first, "CREATE TABLE orders (id uuid PRIMARY KEY)");
    query(
        first,
        "CREATE TABLE filler AS SELECT id, %s AS payload FROM generate_series(1, %d) id"
            .formatted(PAYLOAD, fillerRows));
    client.start(
        List.of("sh", "-c", WRITER, PSQL, connection(servers), acknowledged.toString()),
        Map.of(),
        client.log("psql"));
  }

  void awaitServer(Host server) {
    Poller.await(
        "Postgres answers on " + server, LIMIT, () -> query(server, "SELECT 1").equals("1"));
  }

  /** Waits until the server commits another row, and checks that it has all earlier rows. */
  void assertCompleteAndWritableOn(Host server) {
    awaitServer(server);
    int before = acknowledged().size();
    Poller.await("another row is committed", LIMIT, () -> acknowledged().size() > before);
    Set<String> missing = acknowledged();
    client.lab().journal().step(missing.size() + " committed rows must be on " + server);
    query(server, "SELECT id FROM orders").lines().forEach(missing::remove);
    assertEquals(Set.of(), missing);
    assertEquals(
        Integer.toString(fillerRows),
        query(server, "SELECT count(*) FROM filler WHERE payload = " + PAYLOAD));
  }

  private Set<String> acknowledged() {
    try {
      String text = Files.exists(acknowledged) ? Files.readString(acknowledged) : "";
      return text.substring(0, text.lastIndexOf('\n') + 1)
          .lines()
          .filter(line -> !line.isEmpty())
          .collect(Collectors.toCollection(HashSet::new));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String query(Host server, String sql) {
    List<String> command = List.of(PSQL, "-XqAt", "-c", sql, connection(List.of(server)));
    return ExternalCommands.run(client.inside(command), Map.of(), LIMIT).line();
  }

  private static String connection(List<Host> servers) {
    return "host=%s user=postgres password=%s connect_timeout=10 tcp_user_timeout=10000 keepalives_idle=5"
        .formatted(servers.stream().map(Host::address).collect(Collectors.joining(",")), PASSWORD);
  }
}
