package dev.swarm.cli.release;

import static java.util.stream.Collectors.toMap;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Poller;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A node whose container engine is {@code src/test/releases/stub-engine}. */
final class StubEngineWorker implements AutoCloseable {
  private final List<Process> processes = new ArrayList<>();
  private final Path data;
  private final Path log;

  /** Takes the worker's data directory, which is named after the worker. */
  StubEngineWorker(Path data, Path log) {
    this.data = data;
    this.log = log;
  }

  /** Starts the engine and the daemon. */
  void start(Map<String, String> environment) throws IOException {
    String socket = data + "-engine.sock";
    String stub = PublicInterfaceKind.RELEASES.resolve("stub-engine").toString();
    launch(List.of(stub, socket, data + "-volumes"), Map.of());
    Poller.await(
        "the stub engine listens", ReleasedDataIT.LIMIT, () -> Files.exists(Path.of(socket)));
    List<String> daemon = new ArrayList<>(List.of(DaemonProcess.program().toString(), "daemon"));
    daemon.addAll(List.of("--data-dir=" + data, "--hostname=" + data.getFileName()));
    daemon.addAll(List.of("--host=unix://" + data + ".sock", "--engine=unix://" + socket));
    daemon.addAll(List.of("--engine-plugins=none", "--no-task-socket", "--no-gossip"));
    launch(daemon, environment);
  }

  private void launch(List<String> command, Map<String, String> environment) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(environment);
    processes.add(builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start());
  }

  Endpoint endpoint() {
    return new Endpoint.Unix(Path.of(data + ".sock"));
  }

  CommandResult swarm(Map<String, String> environment, String... arguments) {
    List<String> words =
        new ArrayList<>(List.of(DaemonProcess.program().toString(), "--host=" + endpoint()));
    words.addAll(List.of(arguments));
    Map<String, String> variables = new HashMap<>(environment);
    // A Compose command may run docker, which must not reach this machine's engine.
    variables.put("DOCKER_HOST", "unix://" + data + "-engine.sock");
    return ExternalCommands.run(words, variables, ReleasedDataIT.LIMIT);
  }

  /** Returns the content of the file that {@code record-data} wrote to a volume. */
  String read(String volume) throws IOException {
    return read(volume, "file");
  }

  String read(String volume, String file) throws IOException {
    return Files.readString(Path.of(data + "-volumes", volume, "_data", file));
  }

  /** Returns the content of a file in a pushed image that the engine has pulled since its start. */
  String readPulled(String file) throws IOException {
    return Files.readString(Path.of(data + "-engine.sock.pulled", file));
  }

  /** Replaces a volume's directory, which includes its mark, with {@code copy}. */
  void replaceVolume(String volume, Path copy) throws IOException {
    Path directory = Path.of(data + "-volumes", volume);
    Files.move(directory, Path.of(copy + ".replaced"));
    Files.move(copy, directory);
  }

  /** Returns the environment variables of a task's container. */
  Map<String, String> environment(String task) throws IOException {
    return container(task)
        .at("/Config/Env")
        .valueStream()
        .map(variable -> variable.asText().split("=", 2))
        .collect(toMap(parts -> parts[0], parts -> parts[1]));
  }

  /** Returns the volumes that a task's container mounts. */
  List<String> volumes(String task) throws IOException {
    return mounts(task).map(mount -> mount.path("Source").asText()).toList();
  }

  Stream<JsonNode> mounts(String task) throws IOException {
    return container(task).at("/HostConfig/Mounts").valueStream();
  }

  private JsonNode container(String task) throws IOException {
    return new ObjectMapper()
        .readTree(Path.of(data + "-volumes.json").toFile())
        .valueStream()
        .filter(container -> container.path("Id").asText().endsWith(task))
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    for (Process process : processes.reversed()) {
      if (process.isAlive()) {
        process.descendants().forEach(ProcessHandle::destroyForcibly); // restic
      }
      process.destroyForcibly().onExit().join();
    }
  }
}
