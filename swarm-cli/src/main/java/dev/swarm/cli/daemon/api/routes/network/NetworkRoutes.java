package dev.swarm.cli.daemon.api.routes.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.json.VerboseNetworkInspectBuilder;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.LocalSwarmStatus;
import dev.swarm.cli.json.JsonValueWithPath;
import dev.swarm.cli.json.NetworkJsonMappings;
import dev.swarm.cli.json.ScalarJsonConverter;
import dev.swarm.cli.terminal.Deadline;
import dev.swarm.core.control.network.NetworkReferences;
import dev.swarm.core.control.network.NetworkReferences.Candidate;
import dev.swarm.core.control.network.NetworkRequestFields;
import dev.swarm.core.model.WireMarker;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.DeployRequest;
import dev.swarm.worker.api.LocalNodeStatus;
import docker.swarmkit.v1.CreateNetworkRequest;
import docker.swarmkit.v1.ListNetworksRequest;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.ListTasksRequest;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.RemoveNetworkRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists, inspects, creates and removes swarm networks under {@code /networks}. Requests for local
 * networks go to the container engine.
 */
public final class NetworkRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(NetworkRoutes.class);

  /** From API 1.44, names must be unique even without {@code CheckDuplicate}. */
  private static final int UNIQUE_NAMES_SINCE = 44;

  private static final int REMOVE_TRIES = 20;
  private static final Duration REMOVE_PAUSE = Duration.ofMillis(100);

  private static final Set<String> BUILT_IN =
      Set.of("", "bridge", "host", "ipvlan", "macvlan", "null");

  private static final Set<String> PREDEFINED = Set.of("bridge", "host", "none", "default");
  private static final String PREDEFINED_LABEL = "com.docker.swarm.predefined";

  private final LeaderGrpcClient swarm;
  private final LocalSwarmStatus node;
  private final Optional<LocalEngineClient> engine;

  public NetworkRoutes(
      LeaderGrpcClient swarm, LocalSwarmStatus node, Optional<LocalEngineClient> engine) {
    this.swarm = swarm;
    this.node = node;
    this.engine = engine;
  }

  /**
   * Lists the container engine's networks and, on a manager, all swarm networks, without
   * duplicates.
   */
  public void list(ApiExchange apiExchange) throws IOException {
    // On other nodes than managers, only the engine's networks are listed.
    boolean isManager = node.status().controlAvailable();
    NetworkFilter filter = NetworkFilter.of(apiExchange, swarm, isManager);
    ArrayNode out = JsonNodeFactory.instance.arrayNode();
    Set<String> ids = new HashSet<>();
    if (isManager) {
      for (Network network : all()) {
        if (filter.matches(network)) {
          ids.add(network.getId());
          out.add(NetworkJsonMappings.resource(network));
        }
      }
    }
    if (engine.isPresent()) {
      boolean engineOptional = isManager && apiExchange.isFromSwarmCommand();
      for (JsonNode local : engineNetworks(engine.get(), apiExchange.target(), engineOptional)) {
        boolean swarms = EngineNetworkLookup.swarmId(local).isPresent();
        if (!ids.contains(local.path("Id").asText())
            && !(swarms && (isManager || filter.usesSwarmFields()))) {
          out.add(EngineNetworkLookup.asSwarmNetwork(local));
        }
      }
      if (!isManager && filter.usesSwarmFields()) {
        out.addAll(swarmInstances(apiExchange, filter));
      }
    }
    apiExchange.reply(200, out);
  }

  private List<JsonNode> swarmInstances(ApiExchange apiExchange, NetworkFilter filter) {
    String path = apiExchange.request().getHttpURI().getPath();
    return engine
        .orElseThrow()
        .get(path + "?filters=" + filter.withoutSwarmFields().encoded())
        .valueStream()
        .filter(local -> EngineNetworkLookup.swarmId(local).isPresent())
        .map(EngineNetworkLookup::asSwarmNetwork)
        .filter(filter::matchesSwarmFields)
        .toList();
  }

  private List<Network> all() {
    return swarm.control().listNetworks(ListNetworksRequest.getDefaultInstance()).getNetworksList();
  }

  /** Returns whether a swarm network represents a built-in engine network, such as {@code host}. */
  static boolean isPredefined(Network network) {
    return "true".equals(network.getSpec().getAnnotations().getLabelsMap().get(PREDEFINED_LABEL));
  }

  public void inspect(ApiExchange apiExchange) throws IOException {
    var _ = apiExchange.strictFlag("verbose");
    Optional<Network> found = find(apiExchange);
    if (found.isEmpty()) {
      inspectLocal(apiExchange);
      return;
    }
    ObjectNode out = NetworkJsonMappings.resource(found.get());
    Optional<JsonNode> here =
        engine.flatMap(
            inner -> new EngineNetworkLookup(inner).localInstanceOf(found.get().getId()));
    out.set("Containers", here.map(n -> n.path("Containers")).orElseGet(out::objectNode));
    SubnetUsageReporter.add(out, apiExchange.apiMinor(), swarm);
    if (apiExchange.flag("verbose")) {
      var control = swarm.control();
      VerboseNetworkInspectBuilder.add(
          out,
          found.get(),
          control.listServices(ListServicesRequest.getDefaultInstance()).getServicesList(),
          control.listTasks(ListTasksRequest.getDefaultInstance()).getTasksList(),
          control.listNodes(ListNodesRequest.getDefaultInstance()).getNodesList());
    }
    apiExchange.reply(200, out);
  }

  private void inspectLocal(ApiExchange apiExchange) throws IOException {
    Optional<JsonNode> here =
        node.status().state() == LocalNodeStatus.State.ACTIVE && !node.status().controlAvailable()
            ? engine.flatMap(
                inner -> new EngineNetworkLookup(inner).find(apiExchange.variable("id")))
            : Optional.empty();
    if (here.flatMap(EngineNetworkLookup::swarmId).isPresent()) {
      apiExchange.reply(200, EngineNetworkLookup.asSwarmNetwork(here.get()));
    } else {
      apiExchange.proxyToEngine();
    }
  }

  /**
   * Finds the swarm network whose name or ID is in the request path. Returns empty if the container
   * engine must look it up instead, as on a worker.
   */
  private Optional<Network> find(ApiExchange apiExchange) {
    String name = apiExchange.variable("id");
    if (engine.isEmpty()) {
      return Optional.of(swarm.network(name));
    }
    if (!node.status().controlAvailable()
        || apiExchange.parameter("scope").filter(scope -> !scope.equals("swarm")).isPresent()) {
      return Optional.empty();
    }
    // "bridge" and "host" mean the engine's networks, unless the scope is swarm.
    boolean swarms = apiExchange.parameter("scope").isPresent();
    List<Network> all = all().stream().filter(network -> swarms || !isPredefined(network)).toList();
    List<Candidate> matches =
        NetworkReferences.matches(name, all.stream().map(NetworkRoutes::candidate).toList());
    if (matches.isEmpty()) {
      return Optional.empty();
    }
    // Even in the swarm scope, the name of a local network is no ID prefix.
    Candidate best = matches.getFirst();
    if (!best.id().equals(name) && !(swarms && best.name().equals(name))) {
      // Without the engine's answer, a short prefix could select the wrong network.
      boolean engineOptional =
          best.name().equals(name) || EngineNetworkLookup.isId(name, best.id());
      Stream<Candidate> local =
          localNetworks(engineOptional).filter(each -> !swarms || each.name().equals(name));
      matches = NetworkReferences.matches(name, Stream.concat(matches.stream(), local).toList());
    }
    if (matches.size() > 1) {
      throw ApiErrorException.badRequest(NetworkReferences.ambiguous(name, matches));
    }
    String id = matches.getFirst().id();
    return all.stream().filter(network -> network.getId().equals(id)).findFirst();
  }

  private static Candidate candidate(Network network) {
    return new Candidate(network.getId(), network.getSpec().getAnnotations().getName());
  }

  /** Lists the container engine's networks, except those that implement a swarm network. */
  private Stream<Candidate> localNetworks(boolean engineOptional) {
    return engine.stream()
        .flatMap(inner -> engineNetworks(inner, "/networks", engineOptional).valueStream())
        .filter(local -> EngineNetworkLookup.swarmId(local).isEmpty())
        .map(local -> new Candidate(local.path("Id").asText(), local.path("Name").asText()));
  }

  private static JsonNode engineNetworks(
      LocalEngineClient engine, String target, boolean optional) {
    return optional ? new EngineNetworkLookup(engine).listIfAnswering(target) : engine.get(target);
  }

  private static boolean isNamed(Network network, String name) {
    return network.getSpec().getAnnotations().getName().equals(name);
  }

  public void create(ApiExchange apiExchange) throws IOException {
    JsonValueWithPath body = apiExchange.body();
    NetworkRequestFields fields = fields(body.members());
    boolean swarmScoped = fields.isSwarmScoped();
    Optional<Rejection> wrong = fields.check();
    if (wrong.isPresent()) {
      int status = wrong.get().kind() == Rejection.Kind.INVALID ? 400 : 403;
      throw new ApiErrorException(status, wrong.get().message());
    }
    if (apiExchange.apiMinor() >= UNIQUE_NAMES_SINCE || flag(body.members(), "CheckDuplicate")) {
      requireUnused(text(body.members(), "Name"), swarmScoped);
    }
    if (fields.configOnly() && engine.isPresent()) {
      // Such a network has no driver, but an engine outside swarm mode rejects the name "overlay".
      ObjectNode request = (ObjectNode) apiExchange.cachedBody();
      apiExchange.proxyToEngine(apiExchange.target(), request.without("Driver"));
      return;
    }
    if (!swarmScoped) {
      createLocal(apiExchange, fields.driver());
      return;
    }
    NetworkSpec spec = NetworkJsonMappings.CREATE.readAs(NetworkSpec.class, body);
    apiExchange.logUnknownFields(body);
    String name = spec.getAnnotations().getName();
    if (PREDEFINED.contains(name)) {
      throw new ApiErrorException(403, name + " is a pre-defined network and cannot be created");
    }
    String id =
        swarm
            .control()
            .createNetwork(CreateNetworkRequest.newBuilder().setSpec(spec).build())
            .getNetwork()
            .getId();
    List<String> warnings = fields.warnings(spec);
    // The docker CLI does not print them.
    warnings.forEach(text -> LOG.warn("network {}: {}", name, text));
    apiExchange.reply(
        201,
        JsonNodeFactory.instance
            .objectNode()
            .put("Id", id)
            .put("Warning", String.join("\n", warnings)));
  }

  /**
   * Creates a node-local network in the container engine. If the driver has global scope, replaces
   * the engine's misleading "not a swarm manager" error.
   */
  private void createLocal(ApiExchange apiExchange, String driver) throws IOException {
    if (engine.isEmpty()
        || BUILT_IN.contains(driver)
        || node.status().state() != LocalNodeStatus.State.ACTIVE) {
      apiExchange.proxyToEngine();
      return;
    }
    apiExchange.auditLocally();
    try {
      apiExchange.reply(201, engine.get().post(apiExchange.target(), apiExchange.cachedBody()));
    } catch (ApiErrorException e) {
      throw e.message().startsWith("This node is not a swarm manager")
          ? new ApiErrorException(
              403,
              "network driver %s has global scope, which is not supported in swarm mode"
                      .formatted(driver)
                  + ": use overlay, or a plugin with local scope")
          : e;
    }
  }

  /**
   * Fails with 409 if a swarm network has this name. When creating a swarm network ({@code
   * swarmScoped}), also checks the container engine's local networks.
   */
  private void requireUnused(String name, boolean swarmScoped) throws ApiErrorException {
    if (name.isEmpty() || PREDEFINED.contains(name)) {
      return;
    }
    boolean used = false;
    try {
      used =
          node.status().controlAvailable() && all().stream().anyMatch(each -> isNamed(each, name));
    } catch (StatusRuntimeException e) {
      // Creating a local network must work without a leader.
      if (swarmScoped) {
        throw e;
      }
    }
    if (used
        || (swarmScoped
            && localNetworks(/* engineOptional= */ true)
                .anyMatch(each -> each.name().equals(name)))) {
      throw ApiErrorException.conflict("network with name " + name + " already exists");
    }
  }

  /**
   * Fails with 409 if the container engine has a local network with the name of one of the stack's.
   * A project replaces its networks of Docker Compose, which stay until its adoption has succeeded.
   */
  public void requireNoLocal(DeployRequest request) {
    Set<String> names =
        request.getSpec().getNetworksList().stream()
            .map(spec -> spec.getAnnotations().getName())
            .collect(Collectors.toCollection(TreeSet::new));
    if (!names.isEmpty() && engine.isPresent()) {
      all().forEach(network -> names.remove(network.getSpec().getAnnotations().getName()));
      if (!names.isEmpty()
          && request.getSpec().getServicesList().stream()
              .anyMatch(service -> ProjectLabels.isProject(service.getSpec().getAnnotations()))) {
        engineNetworks(engine.get(), "/networks", /* optional= */ true)
            .valueStream()
            .filter(local ->
                local.at("/Labels/com.docker.compose.project").asText().equals(request.getStack()))
            .forEach(local -> names.remove(local.path("Name").asText()));
      }
      names.forEach(name -> requireUnused(name, true));
    }
  }

  private static NetworkRequestFields fields(JsonValueWithPath.Members in) {
    return new NetworkRequestFields(
        text(in, "Driver"),
        text(in, "Scope"),
        flag(in, "Ingress"),
        flag(in, "ConfigOnly"),
        in.get("EnableIPv4").isEmpty() || flag(in, "EnableIPv4"));
  }

  private static boolean flag(JsonValueWithPath.Members in, String name) {
    return in.get(name).map(v -> (Boolean) ScalarJsonConverter.BOOL.read(v)).orElse(false);
  }

  private static String text(JsonValueWithPath.Members in, String name) {
    return in.get(name).map(value -> (String) ScalarJsonConverter.STRING.read(value)).orElse("");
  }

  public void remove(ApiExchange apiExchange) throws IOException {
    Optional<Network> found = find(apiExchange);
    if (found.isEmpty()) {
      apiExchange.proxyToEngine();
      return;
    }
    remove(RemoveNetworkRequest.newBuilder().setNetworkId(found.get().getId()).build());
    apiExchange.reply(204);
  }

  /**
   * Removes a swarm network. Retries for about 2 s while it is "in use by task", because a
   * container that was just removed may still hold its address.
   */
  private void remove(RemoveNetworkRequest request) throws IOException {
    var _ =
        Deadline.afterAttempts(REMOVE_TRIES, REMOVE_PAUSE, "the network's tasks")
            .retry(
                () -> swarm.control().removeNetwork(request),
                failure ->
                    failure instanceof StatusRuntimeException e
                        && e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION
                        && WireMarker.NETWORK_USED_BY_TASK.isIn(e.getStatus().getDescription()));
  }
}
