package dev.swarm.cli.e2e.embedding;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.testing.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A Postgres server on a loopback port. It runs as the user postgres, because it refuses root. */
final class Postgres implements AutoCloseable {
  final int port = FreePorts.port();
  private final Path data;

  Postgres(Path directory) {
    data = directory.resolve("postgres");
    ExternalCommands.run(List.of("chmod", "711", "" + directory)).ok();
    ExternalCommands.run(List.of("install", "-d", "-o", "postgres", "" + data)).ok();
    control("initdb", "--no-sync", "--auth=trust");
    control(
        "pg_ctl",
        "start",
        "-l",
        data + "/log",
        "-o",
        "-F -h 127.0.0.1 -k %s -p %d".formatted(data, port));
  }

  /** Returns a psql command that also works in another network namespace. */
  List<String> client() {
    return List.of(program("psql"), "-qAtX", "-h" + data, "-p" + port, "-Upostgres");
  }

  static String query(int port, String sql) {
    return ExternalCommands.run(
            List.of(program("psql"), "-qAtX", "-h127.0.0.1", "-p" + port, "-Upostgres", "-c", sql))
        .ok()
        .strip();
  }

  private static String program(String name) {
    return RealImages.postgresServer().resolveSibling(name).toString();
  }

  private void control(String name, String... arguments) {
    List<String> command =
        new ArrayList<>(List.of("runuser", "-u", "postgres", "--", program(name), "-D", "" + data));
    command.addAll(List.of(arguments));
    ExternalCommands.run(command).ok();
  }

  @Override
  public void close() {
    control("pg_ctl", "stop", "-m", "immediate");
  }
}
