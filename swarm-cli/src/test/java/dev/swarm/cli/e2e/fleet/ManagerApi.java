package dev.swarm.cli.e2e.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.e2e.lab.Host;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The Engine API calls that the benchmark sends to one manager. Thread-safe. */
final class ManagerApi {
  private static final ObjectMapper JSON = new ObjectMapper();
  static final String NETWORK = "fleet";
  private static final int FIRST_PORT = 10_000;

  private final Endpoint endpoint;
  private final String address;

  ManagerApi(Endpoint endpoint, Host host) {
    this.endpoint = endpoint;
    address = host.address() + ":2377";
  }

  /** Returns the address on which agents reach this manager. */
  String address() {
    return address;
  }

  /** Creates a swarm whose subnets, including the ingress network's, suit the load. */
  void init(FleetLoad load) throws IOException {
    int prefixLength = load.shape() == FleetLoad.Shape.PROJECTS ? 24 : 16;
    ObjectNode request = drainedManager().put("SubnetSize", prefixLength);
    request.putArray("DefaultAddrPool").add("10.128.0.0/12");
    post(RequestTarget.of("swarm", "init"), request);
  }

  void joinAsManager(ManagerApi leader) throws IOException {
    ObjectNode request = drainedManager().put("JoinToken", leader.joinToken("Manager"));
    request.putArray("RemoteAddrs").add(leader.address);
    post(RequestTarget.of("swarm", "join"), request);
  }

  private ObjectNode drainedManager() {
    return JSON.createObjectNode()
        .put("ListenAddr", "0.0.0.0:2377")
        .put("AdvertiseAddr", address)
        .put("Availability", "drain");
  }

  String joinToken(String role) throws IOException {
    return get(RequestTarget.of("swarm")).at("/JoinTokens/" + role).asText();
  }

  void createOverlay(String name) throws IOException {
    post(
        RequestTarget.of("networks", "create"),
        JSON.createObjectNode().put("Name", name).put("Driver", "overlay"));
  }

  String createService(FleetLoad load, int index, String revision) throws IOException {
    return createService(spec(load, index, revision));
  }

  String createService(ObjectNode spec) throws IOException {
    return post(RequestTarget.of("services", "create"), spec).get("ID").asText();
  }

  void updateService(String id, FleetLoad load, int index, String revision) throws IOException {
    String version = get(RequestTarget.of("services", id)).at("/Version/Index").asText();
    post(
        RequestTarget.of("services", id, "update").with("version", version),
        spec(load, index, revision));
  }

  private static ObjectNode spec(FleetLoad load, int index, String revision) {
    ObjectNode spec = JSON.createObjectNode().put("Name", "service-" + index);
    ObjectNode template = spec.putObject("TaskTemplate");
    template.putObject("ContainerSpec").put("Image", "busybox:1").putArray("Env").add(revision);
    spec.putObject("Mode").putObject("Replicated").put("Replicas", load.tasks() / load.services());
    spec.putObject("UpdateConfig")
        .put("Parallelism", load.parallelismPerService())
        .put("Monitor", Duration.ofSeconds(1).toNanos());
    if (load.overlay()) {
      template.putArray("Networks").addObject().put("Target", NETWORK);
      spec.putObject("EndpointSpec")
          .putArray("Ports")
          .addObject()
          .put("TargetPort", 80)
          .put("PublishedPort", FIRST_PORT + index);
    }
    return spec;
  }

  /** Returns the number of running tasks, which the manager counts without listing them. */
  long runningTasks() throws IOException {
    AtomicLong running = new AtomicLong();
    forEach(
        RequestTarget.of("services").with("status", "true"),
        service -> running.addAndGet(service.at("/ServiceStatus/RunningTasks").asLong()));
    return running.get();
  }

  long completedUpdates() throws IOException {
    return count(
        RequestTarget.of("services"),
        service -> service.at("/UpdateStatus/State").asText().equals("completed"));
  }

  long listRunningTasks(String revision) throws IOException {
    return count(
        RequestTarget.of("tasks"),
        task ->
            task.at("/Status/State").asText().equals("running")
                && task.at("/DesiredState").asText().equals("running")
                && task.at("/Spec/ContainerSpec/Env/0").asText().equals(revision));
  }

  long downloadTasks() throws IOException {
    try (ApiClient client = new ApiClient(endpoint);
        InputStream body = client.stream(RequestTarget.of("tasks"))) {
      return body.transferTo(OutputStream.nullOutputStream());
    }
  }

  /** Returns the object version of each Ready worker, by hostname. */
  Map<String, Long> readyWorkers() throws IOException {
    Map<String, Long> versions = new HashMap<>();
    forEach(
        nodesWith("role", "worker"),
        node -> {
          if (node.at("/Status/State").asText().equals("ready")) {
            versions.put(
                node.at("/Description/Hostname").asText(), node.at("/Version/Index").asLong());
          }
        });
    return versions;
  }

  long readyManagers() throws IOException {
    return count(
        nodesWith("role", "manager"),
        node ->
            node.at("/Status/State").asText().equals("ready")
                && node.at("/ManagerStatus/Reachability").asText().equals("reachable"));
  }

  String leaderAddress() throws IOException {
    for (JsonNode node : get(nodesWith("role", "manager"))) {
      if (node.at("/ManagerStatus/Leader").asBoolean()) {
        return node.at("/ManagerStatus/Addr").asText();
      }
    }
    return "";
  }

  private static RequestTarget nodesWith(String filter, String value) {
    return RequestTarget.of("nodes").with("filters", "{\"" + filter + "\":[\"" + value + "\"]}");
  }

  private long count(RequestTarget list, Predicate<JsonNode> condition) throws IOException {
    AtomicLong count = new AtomicLong();
    forEach(list, element -> count.addAndGet(condition.test(element) ? 1 : 0));
    return count.get();
  }

  /** Parses a list one element at a time, because it can be larger than the heap. */
  private void forEach(RequestTarget list, Consumer<JsonNode> action) throws IOException {
    try (ApiClient client = new ApiClient(endpoint);
        InputStream body = client.stream(list);
        MappingIterator<JsonNode> elements = JSON.readerFor(JsonNode.class).readValues(body)) {
      while (elements.hasNextValue()) {
        action.accept(elements.nextValue());
      }
    }
  }

  JsonNode get(RequestTarget target) throws IOException {
    try (ApiClient client = new ApiClient(endpoint)) {
      return client.get(target);
    }
  }

  private JsonNode post(RequestTarget target, JsonNode body) throws IOException {
    try (ApiClient client = new ApiClient(endpoint)) {
      return client.post(target, body);
    }
  }
}
