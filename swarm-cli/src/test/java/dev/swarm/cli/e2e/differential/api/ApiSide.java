package dev.swarm.cli.e2e.differential.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.github.dockerjava.transport.DockerHttpClient.Request.Method;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.ContainerEngineProcess;
import dev.swarm.cli.e2e.lab.DockerApi;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * One of the two swarms: a manager that runs all tasks, and a Docker Engine worker whose node
 * object the requests may change.
 */
final class ApiSide implements AutoCloseable {
  private static final String VERSION = "/v1.44";

  private final Host manager;
  private final Host worker;
  private final boolean isDocker;
  private final DockerApi api;
  private final List<JsonNode> events = new CopyOnWriteArrayList<>();
  private Closeable eventStream = () -> {};
  private String workerId = "";

  private ApiSide(TestEnvironment lab, String name, boolean isDocker) {
    manager = lab.host(name + "0");
    worker = lab.host(name + "1");
    this.isDocker = isDocker;
    api = new DockerApi(url());
  }

  static ApiSide ofDocker(TestEnvironment lab) {
    return new ApiSide(lab, "docker", true);
  }

  static ApiSide ofSwarm(TestEnvironment lab) {
    return new ApiSide(lab, "swarm", false);
  }

  private String url() {
    return isDocker ? manager.engine().url() : manager.daemon().url();
  }

  void start() {
    Concurrently.forEach(List.of(manager, worker), host -> host.engine().start());
    if (isDocker) {
      manager.docker("swarm", "init", "--advertise-addr", manager.address()).ok();
    } else {
      manager.daemon().start();
      manager.swarm("init", "--advertise-addr", manager.address()).ok();
    }
    String token = get("/swarm").at("/JoinTokens/Worker").asText();
    worker.engine().docker("swarm", "join", "--token", token, manager.address()).ok();
    workerId = worker.engine().docker("info", "--format={{.Swarm.NodeID}}").line();
    Poller.await(
        worker + " is ready",
        Duration.ofMinutes(1),
        () -> get("/nodes/" + workerId).at("/Status/State").asText().equals("ready"));
    eventStream =
        api.follow(
            VERSION + "/events?" + DockerApi.filters("{\"scope\":[\"swarm\"]}"), events::add);
  }

  String workerId() {
    return workerId;
  }

  /** Returns all events of swarm objects so far. */
  List<JsonNode> events() {
    return List.copyOf(events);
  }

  JsonNode get(String path) {
    return find(path).orElseThrow(() -> new AssertionError(manager + " has no " + path));
  }

  Optional<JsonNode> find(String path) {
    try {
      return api.find(VERSION + path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Lists the objects of a kind, such as {@code services}, that match one filter. */
  JsonNode list(String kind, String filter, String value) {
    return get("/" + kind + "?" + DockerApi.filters("{\"%s\":[\"%s\"]}".formatted(filter, value)));
  }

  Outcome post(String path, JsonNode body) {
    return send(Method.POST, path, body);
  }

  Outcome delete(String path) {
    return send(Method.DELETE, path, MissingNode.getInstance());
  }

  private Outcome send(Method method, String path, JsonNode body) {
    try {
      return new Outcome.Status(api.send(method, VERSION + path, body));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts the docker CLI, which may wait for a service without end. */
  Outcome docker(String seed, List<String> arguments) {
    return new Outcome.Command(
        manager.start(
            ContainerEngineProcess.newerClient(url(), arguments), Map.of(), manager.log(seed)));
  }

  /** Writes a file that the docker CLI can read, and returns its path. */
  String file(String name, String text) {
    try {
      return Files.writeString(manager.disk().resolve(name), text).toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    eventStream.close();
    api.close();
  }
}
