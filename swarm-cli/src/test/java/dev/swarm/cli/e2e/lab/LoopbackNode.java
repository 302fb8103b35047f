package dev.swarm.cli.e2e.lab;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A Swarm daemon on the loopback interface that runs tasks as plain processes, so it needs neither
 * a simulated host nor a container engine.
 */
public final class LoopbackNode implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofSeconds(90);
  private static final Duration EMULATED_START_LIMIT = Duration.ofMinutes(5);
  private static final Duration SCRAPE_LIMIT = Duration.ofSeconds(10);

  private final String name;
  private final Path directory;
  private final int port;
  private final int metricsPort = FreePorts.port();
  private final ScenarioLog scenarioLog;
  private Path daemonProgram;
  private final Duration startLimit;
  private Process process;

  /** Starts the daemon and waits until it responds. */
  public LoopbackNode(String name, Path directory, ScenarioLog scenarioLog) {
    this(name, directory, scenarioLog, FreePorts.port(), Map.of());
  }

  /**
   * Starts a new node at the address of {@code lost}, which has been powered off.
   *
   * @param name a name that no earlier node has used
   */
  public static LoopbackNode inPlaceOf(LoopbackNode lost, String name) {
    return new LoopbackNode(name, lost.directory, lost.scenarioLog, lost.port, Map.of());
  }

  /** Starts a daemon that listens on {@code port} as a manager, with more environment variables. */
  public LoopbackNode(
      String name,
      Path directory,
      ScenarioLog scenarioLog,
      int port,
      Map<String, String> environment) {
    this(name, directory, scenarioLog, port, environment, DaemonProcess.program(), START_LIMIT);
  }

  /** Starts the daemon of another installation. Commands still use this build's client. */
  public static LoopbackNode ofRelease(
      String name, Path directory, ScenarioLog scenarioLog, Path launcher) {
    return new LoopbackNode(
        name, directory, scenarioLog, FreePorts.port(), Map.of(), launcher, START_LIMIT);
  }

  /** Starts the daemon with a launcher that uses QEMU. Commands still use the native client. */
  public static LoopbackNode emulated(
      String name, Path directory, ScenarioLog scenarioLog, Path launcher) {
    return new LoopbackNode(
        name, directory, scenarioLog, FreePorts.port(), Map.of(), launcher, EMULATED_START_LIMIT);
  }

  private LoopbackNode(
      String name,
      Path directory,
      ScenarioLog scenarioLog,
      int port,
      Map<String, String> environment,
      Path daemonProgram,
      Duration startLimit) {
    this.daemonProgram = daemonProgram;
    this.startLimit = startLimit;
    this.name = name;
    this.port = port;
    this.directory = directory;
    this.scenarioLog = scenarioLog;
    process = start(environment);
  }

  private Process start(Map<String, String> environment) {
    List<String> words = new ArrayList<>(List.of(daemonProgram.toString(), "daemon"));
    words.addAll(List.of("--data-dir", directory.resolve(name).toString(), "--host", url()));
    words.addAll(List.of("--hostname", name, "--engine", "none", "--runtime", "process"));
    words.addAll(List.of("--listen-addr", address(), "--metrics-addr", "" + metricsPort));
    if (System.getProperty("user.name", "").equals("root")) {
      words.addAll(List.of("--process-user", "nobody"));
    }
    Process started = ExternalCommands.start(words, environment, scenarioLog.processLog(name));
    Poller.await(name + " answers", startLimit, () -> ask("version").isObject());
    return started;
  }

  /**
   * Stops the daemon gracefully and restarts it as another version. Its tasks keep running.
   *
   * @param environment the variables that select the version
   */
  public void restartAsVersion(Map<String, String> environment) {
    stop();
    process = start(environment);
  }

  /** Stops the daemon gracefully. Its tasks keep running. */
  public void stop() {
    process.destroy();
    await();
  }

  /** Starts this build's daemon on the data of the stopped one. */
  public void startThisBuild() {
    daemonProgram = DaemonProcess.program();
    process = start(Map.of());
  }

  public Endpoint endpoint() {
    return new Endpoint.Unix(directory.resolve(name + ".sock"));
  }

  public String url() {
    return "unix://" + directory.resolve(name + ".sock");
  }

  /** Returns the address on which the node listens as a manager. */
  public String address() {
    return "127.0.0.1:" + port;
  }

  public CommandResult swarm(String... arguments) {
    CommandResult commandResult = quietly(arguments);
    scenarioLog.ran(commandResult);
    return commandResult;
  }

  private CommandResult quietly(String... arguments) {
    List<String> words = new ArrayList<>(List.of(DaemonProcess.program().toString()));
    words.addAll(List.of(arguments));
    return ExternalCommands.run(words, Map.of("SWARM_HOST", url()), ExternalCommands.LIMIT);
  }

  /** Sends a GET request directly to the Engine API, which avoids starting a CLI process. */
  public JsonNode ask(String... path) throws IOException {
    try (ApiClient client = new ApiClient(endpoint())) {
      return client.get(RequestTarget.of(path));
    }
  }

  public boolean isMember() throws IOException {
    return ask("info").at("/Swarm/LocalNodeState").asText().equals("active");
  }

  public String scrape() throws IOException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + metricsPort + "/metrics"))
            .timeout(SCRAPE_LIMIT)
            .build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
  }

  /**
   * Returns the current value of one metric.
   *
   * @param series the metric's name, with its labels if it has any
   */
  public double metric(String series) throws IOException {
    return Pattern.compile("(?m)^" + Pattern.quote(series) + " (\\S+)$")
        .matcher(scrape())
        .results()
        .mapToDouble(found -> Double.parseDouble(found.group(1)))
        .findFirst()
        .orElseThrow(() -> new AssertionError(name + " has no figure " + series));
  }

  public Map<Long, Instant> running(String program) {
    return process
        .descendants()
        .filter(one -> one.info().command().orElse("").endsWith("/" + program))
        .collect(
            Collectors.toMap(
                ProcessHandle::pid, one -> one.info().startInstant().orElse(Instant.EPOCH)));
  }

  public void losePower() {
    if (!process.isAlive()) {
      return; // descendants() would list those of another process that has reused the PID
    }
    List<ProcessHandle> all = new ArrayList<>(process.descendants().toList());
    all.add(process.toHandle());
    all.forEach(ProcessHandle::destroyForcibly);
    await();
  }

  private void await() {
    try {
      process.waitFor(START_LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    losePower();
  }

  @Override
  public String toString() {
    return name;
  }
}
