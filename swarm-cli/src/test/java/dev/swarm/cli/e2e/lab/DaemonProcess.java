package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Controls the Swarm daemon under test on one host, and runs CLI commands against it. */
public final class DaemonProcess {
  private static final Duration START_LIMIT = Duration.ofSeconds(60);

  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  private final Host host;
  private final Map<String, String> environment = new TreeMap<>();
  private Path program = program();
  private @Nullable Process process;

  DaemonProcess(Host host) {
    this.host = host;
  }

  public static Path program() {
    return Path.of(System.getProperty("swarm.e2e.home", "target/swarm"))
        .toAbsolutePath()
        .resolve("bin/swarm");
  }

  /** Selects another build for the CLI, and for the daemon from its next start. */
  public DaemonProcess useLauncher(Path launcher) {
    program = launcher;
    return this;
  }

  /** Returns the process ID of the running daemon, as this JVM sees it. */
  public long pid() {
    return Objects.requireNonNull(process).children().findFirst().orElseThrow().pid();
  }

  /** Returns a memory field of the daemon's {@code /proc/PID/status}, such as {@code VmRSS}. */
  public long kilobytes(String kind) throws IOException {
    return Files.readAllLines(Path.of("/proc/" + pid() + "/status")).stream()
        .filter(line -> line.startsWith(kind + ":"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
        .sum();
  }

  /** Sets an environment variable for later starts. */
  public DaemonProcess with(String name, String value) {
    environment.put(name, value);
    return this;
  }

  public String url() {
    return "unix://" + socket();
  }

  private Path socket() {
    return host.disk().resolve("swarm.sock");
  }

  public Path data() {
    return host.disk().resolve("swarm");
  }

  /** Starts the daemon on the host's engine and waits until it responds. */
  public void start() {
    start("--engine", host.engine().url());
  }

  /** Starts the daemon with these options, plus its data directory, socket and listen address. */
  public void start(String... options) {
    launch(options);
    Poller.await(
        "the daemon of " + host + " answers",
        START_LIMIT,
        () -> {
          assertTrue(process != null && process.isAlive(), "it ended: see " + host.log("swarm"));
          // Throws until the daemon listens. A CLI per poll would take CPU from its startup.
          SocketChannel.open(UnixDomainSocketAddress.of(socket())).close();
          return quietly("version").succeeded();
        });
  }

  /** Like {@link #start(String...)}, but does not wait until the daemon responds. */
  public void launch(String... options) {
    List<String> words = new ArrayList<>(List.of(program.toString(), "daemon"));
    words.addAll(List.of("--data-dir", data().toString(), "--host", url()));
    words.addAll(List.of("--listen-addr", "0.0.0.0:2377"));
    words.addAll(List.of(options));
    process = host.start(words, environment, host.log("swarm"));
  }

  /** Stops the daemon with SIGTERM. Its tasks keep running. */
  public void stop() {
    end(ProcessHandle::destroy);
  }

  /** Kills only the daemon, with SIGKILL. */
  public void kill() {
    end(ProcessHandle::destroyForcibly);
  }

  private void end(Consumer<ProcessHandle> how) {
    Process running = process;
    assertTrue(running != null && running.isAlive(), "the daemon of " + host + " is not running");
    running.children().forEach(how);
    try {
      assertTrue(running.waitFor(STOP_LIMIT), "the daemon of " + host + " does not end");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Freezes the daemon for the given time, as on a suspended or overloaded machine. */
  public void freezeFor(Duration length) {
    freeze();
    Poller.pause(length);
    thaw();
  }

  public void freeze() {
    signal("-STOP");
  }

  public void thaw() {
    signal("-CONT");
    // The parent nsenter stops with its child, and must resume to notice the child's exit.
    Process running = process;
    if (running != null) {
      ExternalCommands.run(List.of("kill", "-CONT", Long.toString(running.pid()))).ok();
    }
  }

  private void signal(String signal) {
    Process running = process;
    assertTrue(running != null && running.isAlive(), "the daemon of " + host + " is not running");
    running
        .children()
        .forEach(child ->
            ExternalCommands.run(List.of("kill", signal, Long.toString(child.pid()))).ok());
  }

  CommandResult swarm(String... arguments) {
    CommandResult commandResult = quietly(arguments);
    host.lab().journal().ran(commandResult);
    return commandResult;
  }

  private CommandResult quietly(String... arguments) {
    List<String> words = new ArrayList<>(List.of(program.toString()));
    words.addAll(List.of(arguments));
    return ExternalCommands.run(words, Map.of("SWARM_HOST", url()), ExternalCommands.LIMIT);
  }

  public CommandResult docker(String... arguments) {
    List<String> words = new ArrayList<>(List.of(ContainerEngineProcess.CLIENT, "-H", url()));
    words.addAll(List.of(arguments));
    CommandResult commandResult = ExternalCommands.run(words);
    host.lab().journal().ran(commandResult);
    return commandResult;
  }

  public CommandResult swarmWithInput(String line, String... arguments) {
    try {
      Path input = Files.createTempFile(host.disk(), "input", "");
      Files.writeString(input, line + "\n");
      List<String> words = new ArrayList<>(List.of(program.toString()));
      words.addAll(List.of(arguments));
      CommandResult commandResult =
          ExternalCommands.run(
              words, Map.of("SWARM_HOST", url()), ExternalCommands.LIMIT, input.toFile());
      Files.delete(input);
      return commandResult;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public X509Certificate certificate() {
    return ContainerEngineProcess.certificate(data().resolve("swarm/certificates/swarm-node.crt"));
  }
}
