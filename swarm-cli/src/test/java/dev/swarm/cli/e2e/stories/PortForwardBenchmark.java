package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.LatencyRecorder;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SshHost;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs {@code pg_dump} on a laptop through {@code swarm port-forward}, against {@code ssh -L}
 * straight to the database's node. The properties {@code forward.megabytes} and {@code
 * forward.rounds} change the defaults, and {@code forward.worker=true} puts the database on a
 * worker.
 */
@NeedsHosts
@NeedsRealPrograms
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class PortForwardBenchmark {
  private static final int MEGABYTES = Integer.getInteger("forward.megabytes", 1024);
  private static final int ROUNDS = Integer.getInteger("forward.rounds", 3);
  private static final boolean ON_WORKER = Boolean.getBoolean("forward.worker");
  private static final int SSH_PORT = 5000;
  private static final Duration LIMIT = Duration.ofMinutes(10);

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("port-forward");
  private final Host manager = lab.host("manager");
  private final Host node = ON_WORKER ? lab.host("worker") : manager;
  private final Host laptop = lab.host("laptop");

  /** A local port that leads to the database. */
  private record Route(int port, LatencyRecorder times) {}

  @Test
  void dump() throws Exception {
    SwarmSetup.start(manager, ON_WORKER ? new Host[] {node} : new Host[0]);
    startDatabase();
    Path key = startSsh(manager);
    if (ON_WORKER) {
      startSsh(node);
    }
    Files.writeString(
        laptop.disk().resolve("ssh_config"),
        "  IdentityFile " + key + "\n",
        StandardOpenOption.APPEND);
    startSshTunnel();
    Map<String, Route> routes = new LinkedHashMap<>();
    routes.put("a user's credential", startForward(5001, "--credential=" + createUser()));
    String socket = manager.daemon().url().substring("unix://".length());
    routes.put("SSH", startForward(5002, "--host=ssh://root@" + manager.address() + socket));

    LatencyRecorder ssh = new LatencyRecorder();
    List<Long> sizes = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      ssh.measure(() -> sizes.add(dump(SSH_PORT)));
      for (Route route : routes.values()) {
        route.times().measure(() -> sizes.add(dump(route.port())));
      }
    }

    assertEquals(1, sizes.stream().distinct().count(), sizes::toString);
    assertTrue(sizes.getFirst() >= (long) MEGABYTES << 20, sizes::toString);
    routes.forEach((context, route) ->
        lab.journal()
            .compared(
                "pg_dump of %d MB from a %s, with %s".formatted(MEGABYTES, node.name(), context),
                route.times(),
                ssh,
                1.5));
  }

  private void startDatabase() {
    RealImages.postgres("postgres:15", List.of(node));
    String create =
        "service create --name=db --no-resolve-image --mount=src=data,dst=/var/lib/postgresql/data"
            + " --env=POSTGRES_PASSWORD_FILE=/etc/hostname --hostname=secret"
            + " --constraint=node.hostname=="
            + node.name()
            + " postgres:15";
    manager.swarm(create.split(" ")).ok();
    String container = container();
    Poller.await(
        "the database is ready",
        SwarmDriver.LIMIT,
        () -> node.docker("exec", container, "pg_isready", "-h", "127.0.0.1").succeeded());
    // A row has a little more than 1 KiB. Freezing spares the first dump from rewriting the table.
    sql(
        container,
        "create unlogged table items as select n id, repeat(md5(n::text), 32) body from generate_series(1, %d) n"
            .formatted(MEGABYTES * 1024));
    sql(container, "vacuum freeze");
    sql(container, "checkpoint");
  }

  private String container() {
    return node.docker("ps", "-q", "--filter=name=db.1").line();
  }

  private void sql(String container, String statement) {
    node.docker("exec", container, "psql", "-U", "postgres", "-c", statement).ok();
  }

  /** Starts an SSH server whose sessions find the build under test. Returns the laptop's key. */
  private Path startSsh(Host server) throws IOException {
    String prepare =
        """
        mkdir -p /run/sshd && mount -t tmpfs -o mode=755 tmpfs /run/sshd &&
        mount -t tmpfs -o mode=755 tmpfs /usr/local/sbin && ln -s "$0" /usr/local/sbin/swarm &&
        # The machine's shell settings would add their time to every session.
        { [ ! -f /root/.bashrc ] || mount --bind /dev/null /root/.bashrc; }
        """;
    server.run("sh", "-c", prepare, DaemonProcess.program().toString()).ok();
    return SshHost.startShared(server, laptop);
  }

  private void startSshTunnel() {
    String format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
    String address = node.docker("inspect", "--format", format, container()).line();
    List<String> command =
        List.of("ssh", "-NL", SSH_PORT + ":" + address + ":5432", "root@" + node.address());
    var _ = laptop.start(command, Map.of(), laptop.log("ssh"));
    awaitDatabase(SSH_PORT);
  }

  private Path createUser() {
    Path credential = laptop.disk().resolve("credential");
    manager.swarm("user", "enable").ok();
    manager.swarm("user", "create", "ada", "--role=admin", "-o", credential.toString()).ok();
    return credential;
  }

  private Route startForward(int port, String context) {
    List<String> command =
        List.of(DaemonProcess.program().toString(), context, "port-forward", "db", port + ":5432");
    Map<String, String> variables = Map.of("HOME", laptop.disk().toString());
    var _ = laptop.start(command, variables, laptop.log("forward-" + port));
    awaitDatabase(port);
    return new Route(port, new LatencyRecorder());
  }

  private void awaitDatabase(int port) {
    Poller.await(
        "port " + port + " leads to the database",
        SwarmDriver.LIMIT,
        () -> laptop.run("pg_isready", "-t30", "-h127.0.0.1", "-p" + port).succeeded());
  }

  /** Returns the size of the dump. */
  private long dump(int port) {
    String script = "pg_dump -h 127.0.0.1 -p %d -U postgres | wc -c".formatted(port);
    List<String> command = laptop.inside(List.of("bash", "-o", "pipefail", "-c", script));
    return Long.parseLong(
        ExternalCommands.run(command, Map.of("PGPASSWORD", "secret"), LIMIT).line());
  }
}
