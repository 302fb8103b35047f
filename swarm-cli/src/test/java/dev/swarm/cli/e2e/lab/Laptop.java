package dev.swarm.cli.e2e.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A host with its own engine that reaches distant servers over SSH, through a {@link
 * DelayingRelay}.
 */
public final class Laptop {
  private static final int FIRST_PORT = 2200;

  private final Host host;
  private final Duration roundTrip;
  private final List<Host> servers;

  private Laptop(Host host, Duration roundTrip, List<Host> servers) {
    this.host = host;
    this.roundTrip = roundTrip;
    this.servers = servers;
  }

  /**
   * Starts the laptop's engine, and an SSH server on each server. Afterwards {@code ssh NAME} logs
   * in as root, and the session's {@code docker} uses that server's engine. The caller starts the
   * servers' engines and daemons.
   */
  public static Laptop start(Host host, Duration roundTrip, Host... servers) throws IOException {
    Laptop laptop = new Laptop(host, roundTrip, List.of(servers));
    host.engine().start();
    install(host, "swarm", DaemonProcess.program().toString());
    StringBuilder settings = new StringBuilder();
    for (Host server : servers) {
      settings.append(laptop.connect(server));
    }
    Files.writeString(host.disk().resolve("ssh_config"), settings, StandardOpenOption.APPEND);
    return laptop;
  }

  /** Returns the server's section of the ssh configuration. */
  private String connect(Host server) throws IOException {
    install(server, "swarm", DaemonProcess.program().toString());
    install(
        server,
        "docker",
        "env PATH=/usr/bin:/usr/local/bin DOCKER_HOST=" + server.engine().url() + " docker");
    // Hosts share the machine's files. This directory comes first in root's PATH.
    server.run("mount", "--bind", programs(server).toString(), "/usr/local/sbin").ok();
    server.run("sh", "-c", "mkdir -p /run/sshd && mount -t tmpfs -o mode=755 tmpfs /run/sshd").ok();
    // The machine's shell settings would add their time to every session.
    server.run("sh", "-c", "[ ! -f /root/.bashrc ] || mount --bind /dev/null /root/.bashrc").ok();
    Path key = SshHost.startShared(server, host);

    String port = Integer.toString(FIRST_PORT + servers.indexOf(server));
    List<String> relay = new ArrayList<>(ExternalCommands.java(DelayingRelay.class));
    relay.addAll(List.of(port, server.address(), "22", Long.toString(roundTrip.toMillis())));
    var _ = host.start(relay, Map.of(), relayLog(server));
    Poller.await(
        "the relay listens",
        SwarmDriver.LIMIT,
        () -> Files.readString(relayLog(server)).contains("listening"));
    return """
    Host %s
      HostName 127.0.0.1
      Port %s
      IdentityFile %s
      IdentitiesOnly yes
    """
        .formatted(server.name(), port, key);
  }

  private static void install(Host host, String name, String command) throws IOException {
    Path script = Files.createDirectories(programs(host)).resolve(name);
    Files.writeString(script, "#!/bin/sh\nexec " + command + " \"$@\"\n");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private static Path programs(Host host) {
    return host.disk().resolve("programs");
  }

  private Path relayLog(Host server) {
    return host.log("relay-to-" + server.name());
  }

  public Host host() {
    return host;
  }

  /** Returns the value of {@code swarm --host} for a server's daemon. */
  public static String swarmUrl(Host server) {
    return dockerUrl(server) + server.daemon().url().substring("unix://".length());
  }

  /** Returns the value of {@code DOCKER_HOST} for a server's engine. */
  public static String dockerUrl(Host server) {
    return "ssh://root@" + server.name();
  }

  /** Returns the number of SSH connections that the laptop has opened to a server. */
  public long logins(Host server) throws IOException {
    return Files.readString(relayLog(server)).lines().filter("connected"::equals).count();
  }

  /**
   * Runs a bash script in the laptop's home directory, which is its disk. {@code swarm} is the
   * build under test, and {@code docker} uses the laptop's engine.
   */
  public CommandResult run(String script) {
    CommandResult result =
        host.run(
            "env",
            "--chdir=" + host.disk(),
            "HOME=" + host.disk(),
            "PATH=" + programs(host) + ":" + System.getenv("PATH"),
            "DOCKER_HOST=" + host.engine().url(),
            "bash",
            "-o",
            "pipefail",
            "-c",
            script);
    host.lab().journal().ran(result);
    return result;
  }
}
