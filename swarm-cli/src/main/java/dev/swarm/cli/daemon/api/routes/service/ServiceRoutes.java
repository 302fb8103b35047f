package dev.swarm.cli.daemon.api.routes.service;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.QueryFilters;
import dev.swarm.cli.daemon.api.proxy.LocalEngineClient;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.PreviewReply;
import dev.swarm.cli.daemon.api.routes.network.EngineNetworkLookup;
import dev.swarm.cli.json.JsonValueWithPath;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.model.spec.HiddenValues;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.v1.Preview;
import dev.swarm.v1.PreviewedOperation;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.ListServiceStatusesRequest;
import docker.swarmkit.v1.ListServiceStatusesResponse.ServiceStatus;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.Version;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lists, inspects, creates, updates and removes services under {@code /services}. */
public final class ServiceRoutes {
  private static final Set<String> FILTERS = Set.of("name", "id", "label", "mode", "runtime");

  /** The task runtimes whose services are listed by default. */
  private static final List<String> RUNTIMES = List.of("container", "process");

  private static final String REGISTRY_AUTH = "X-Registry-Auth";
  private static final int STATUS_SINCE = 41;

  private final LeaderGrpcClient swarm;
  private final IdSource ids;
  private final Optional<LocalEngineClient> engine;

  public ServiceRoutes(LeaderGrpcClient swarm, IdSource ids, Optional<LocalEngineClient> engine) {
    this.swarm = swarm;
    this.ids = ids;
    this.engine = engine;
  }

  public void list(ApiExchange apiExchange) throws IOException {
    QueryFilters filters = QueryFilters.of(apiExchange, FILTERS);
    boolean withStatus = apiExchange.strictFlag("status") && apiExchange.apiMinor() >= STATUS_SINCE;
    List<String> runtimes = filters.get("runtime");
    var wanted =
        ListServicesRequest.Filters.newBuilder()
            .addAllNamePrefixes(filters.get("name"))
            .addAllIdPrefixes(filters.get("id"))
            .putAllLabels(filters.pairs("label"))
            .addAllRuntimes(runtimes.isEmpty() ? RUNTIMES : runtimes);
    List<String> modes = filters.get("mode");
    List<Service> services =
        swarm
            .control()
            .listServices(
                ListServicesRequest.newBuilder()
                    .setFilters(wanted)
                    .setDockerClient(apiExchange.isFromDockerClient())
                    .build())
            .getServicesList()
            .stream()
            .filter(service -> modes.isEmpty() || modes.contains(mode(service)))
            .toList();
    Map<String, ServiceStatus> statuses = withStatus ? statuses(services) : Map.of();
    boolean hidesValues = apiExchange.strictFlag("hideValues");
    apiExchange.replyList(
        services,
        service -> {
          ServiceStatus status = statuses.get(service.getId());
          return hidesValues
              ? withStatus(HiddenValues.in(service), status).put("ValuesHidden", true)
              : withStatus(service, status);
        });
  }

  private static String mode(Service service) {
    return switch (ServiceMode.parse(service.getSpec())) {
      case ServiceMode.Replicated _ -> "replicated";
      case ServiceMode.Global _ -> "global";
      case ServiceMode.ReplicatedJob _ -> "replicated-job";
      case ServiceMode.GlobalJob _ -> "global-job";
    };
  }

  private Map<String, ServiceStatus> statuses(List<Service> services) {
    var request = ListServiceStatusesRequest.newBuilder();
    services.forEach(service -> request.addServices(service.getId()));
    Map<String, ServiceStatus> statuses = new HashMap<>();
    swarm
        .control()
        .listServiceStatuses(request.build())
        .getStatusesList()
        .forEach(status -> statuses.put(status.getServiceId(), status));
    return statuses;
  }

  private static ObjectNode withStatus(Service service, @Nullable ServiceStatus status) {
    ObjectNode json = ServiceJsonMappings.SERVICE.write(service);
    if (status != null) {
      json.set("ServiceStatus", ServiceJsonMappings.SERVICE_STATUS.write(status));
    }
    return json;
  }

  public void inspect(ApiExchange apiExchange) throws IOException {
    boolean insertDefaults = apiExchange.strictFlag("insertDefaults");
    Service service = find(apiExchange, insertDefaults);
    apiExchange.reply(200, ServiceJsonMappings.SERVICE.write(service));
  }

  private Service find(ApiExchange apiExchange, boolean insertDefaults) {
    return swarm.service(
        apiExchange.variable("id"), insertDefaults, apiExchange.isFromDockerClient());
  }

  public void create(ApiExchange apiExchange) throws IOException {
    ServiceSpec.Builder spec = spec(apiExchange);
    if (spec.getAnnotations().getName().isEmpty()) {
      spec.getAnnotationsBuilder().setName(ServiceNameGenerator.generate(ids.next()));
    }
    apiExchange.header(REGISTRY_AUTH).ifPresent(auth -> authenticate(spec, auth));
    resolveNetworks(spec);
    var created =
        swarm
            .control()
            .createService(
                CreateServiceRequest.newBuilder()
                    .setSpec(spec)
                    .setKeepData(apiExchange.keepData())
                    .build());
    ObjectNode out = JsonNodeFactory.instance.objectNode();
    out.put("ID", created.getService().getId());
    apiExchange.reply(201, withWarnings(out, created.getWarningsList()));
  }

  public void update(ApiExchange apiExchange) throws IOException {
    UpdateServiceRequest.Builder request = updateRequest(apiExchange);
    PinnedImage image = pinOnRequest(apiExchange, request);
    var updated = swarm.control().updateService(request.build());
    apiExchange.reply(
        200,
        withWarnings(
            JsonNodeFactory.instance.objectNode(), image.addTo(updated.getWarningsList())));
  }

  public void previewUpdate(ApiExchange apiExchange) throws IOException {
    UpdateServiceRequest.Builder request = updateRequest(apiExchange);
    PinnedImage image = pinOnRequest(apiExchange, request);
    Preview preview =
        PreviewReply.ask(
            swarm, List.of(PreviewedOperation.newBuilder().setUpdateService(request).build()));
    List<String> warnings = image.addTo(preview.getWarningsList());
    PreviewReply.send(
        apiExchange, preview.toBuilder().clearWarnings().addAllWarnings(warnings).build());
  }

  private PinnedImage pinOnRequest(ApiExchange apiExchange, UpdateServiceRequest.Builder request) {
    return apiExchange.strictFlag("resolveImage")
        ? PinnedImage.pin(swarm, request.getSpecBuilder())
        : PinnedImage.NONE;
  }

  private UpdateServiceRequest.Builder updateRequest(ApiExchange apiExchange) throws IOException {
    JsonValueWithPath body = apiExchange.body();
    ServiceSpec.Builder spec =
        ServiceJsonMappings.SERVICE_SPEC.readAs(ServiceSpec.class, body).toBuilder();
    apiExchange.logUnknownFields(body);
    long version = apiExchange.objectVersion("service");
    UpdateServiceRequest.Rollback rollback = rollback(apiExchange);
    boolean authFromPrevious = authFromPrevious(apiExchange);
    Service current = find(apiExchange, false);
    if (spec.getAnnotations().getName().isEmpty()) {
      spec.getAnnotationsBuilder().setName(current.getSpec().getAnnotations().getName());
    }
    apiExchange
        .header(REGISTRY_AUTH)
        .ifPresentOrElse(
            auth -> authenticate(spec, auth), () -> keepAuth(spec, current, authFromPrevious));
    EmbeddedService.keepPayload(spec, current.getSpec());
    resolveNetworks(spec);
    var request =
        UpdateServiceRequest.newBuilder()
            .setServiceId(current.getId())
            .setServiceVersion(Version.newBuilder().setIndex(version))
            .setSpec(spec)
            .setRollback(rollback)
            .setRollbackAccess(apiExchange.rollbackAccess())
            .setDockerClient(apiExchange.isFromDockerClient())
            .setKeepData(apiExchange.keepData());
    if (apiExchange.strictFlag("adopted")) {
      request.setPreviousSpec(adoptedPrevious(body, current));
    }
    return request;
  }

  /**
   * The API omits credentials, so the previous spec gets the current ones for the same registry.
   */
  private static ServiceSpec.Builder adoptedPrevious(JsonValueWithPath body, Service current) {
    ServiceSpec.Builder previous =
        body
            .members()
            .get("PreviousSpec")
            .map(json -> ServiceJsonMappings.SERVICE_SPEC.readAs(ServiceSpec.class, json))
            .orElse(ServiceSpec.getDefaultInstance())
            .toBuilder();
    if (previous.getTask().hasContainer()
        && registry(previous.getTask()).equals(registry(current.getSpec().getTask()))) {
      keepAuth(previous, current, false);
    }
    return previous;
  }

  private static String registry(TaskSpec task) {
    return ImageReference.parse(task.getContainer().getImage()).familiar().registry();
  }

  private static ObjectNode withWarnings(ObjectNode reply, List<String> warnings) {
    reply.putNull("Warnings");
    if (!warnings.isEmpty()) {
      warnings.forEach(reply.putArray("Warnings")::add);
    }
    return reply;
  }

  public void remove(ApiExchange apiExchange) throws IOException {
    apiExchange.replyWithWarnings(
        swarm.control().removeService(removeRequest(apiExchange)).getWarningsList());
  }

  public void previewRemove(ApiExchange apiExchange) throws IOException {
    PreviewReply.send(
        apiExchange,
        swarm,
        PreviewedOperation.newBuilder().setRemoveService(removeRequest(apiExchange)));
  }

  private RemoveServiceRequest removeRequest(ApiExchange apiExchange) {
    return RemoveServiceRequest.newBuilder()
        .setForce(apiExchange.strictFlag("force"))
        .setServiceId(swarm.service(apiExchange.variable("id"), false).getId())
        .build();
  }

  private static ServiceSpec.Builder spec(ApiExchange apiExchange) throws IOException {
    return apiExchange.body(ServiceJsonMappings.SERVICE_SPEC, ServiceSpec.class).toBuilder();
  }

  private static UpdateServiceRequest.Rollback rollback(ApiExchange apiExchange) {
    String asked = apiExchange.parameter("rollback").orElse("none");
    return switch (asked) {
      case "none" -> UpdateServiceRequest.Rollback.NONE;
      case "previous" -> UpdateServiceRequest.Rollback.PREVIOUS;
      default -> throw ApiErrorException.badRequest("unrecognized rollback option " + asked);
    };
  }

  private static boolean authFromPrevious(ApiExchange apiExchange) {
    String source = apiExchange.parameter("registryAuthFrom").orElse("spec");
    return switch (source) {
      case "spec" -> false;
      case "previous-spec" -> true;
      default ->
          throw ApiErrorException.badRequest(
              "invalid registryAuthFrom '" + source + "', must be spec or previous-spec");
    };
  }

  private static void authenticate(ServiceSpec.Builder spec, String auth) {
    if (spec.getTask().hasContainer()) {
      spec.getTaskBuilder()
          .getContainerBuilder()
          .setPullOptions(ContainerSpec.PullOptions.newBuilder().setRegistryAuth(auth));
    }
  }

  /**
   * Copies a service's stored registry credentials into its updated spec. The API never returns
   * them, so clients cannot send them back.
   */
  private static void keepAuth(ServiceSpec.Builder spec, Service current, boolean fromPrevious) {
    if (fromPrevious && !current.hasPreviousSpec()) {
      throw ApiErrorException.badRequest("service does not have a previous spec");
    }
    ContainerSpec source =
        (fromPrevious ? current.getPreviousSpec() : current.getSpec()).getTask().getContainer();
    if (source.hasPullOptions()) {
      authenticate(spec, source.getPullOptions().getRegistryAuth());
    }
  }

  /** Replaces the network names in the spec with IDs. */
  private void resolveNetworks(ServiceSpec.Builder spec) {
    for (NetworkAttachmentConfig.Builder network : spec.getTaskBuilder().getNetworksBuilderList()) {
      network.setTarget(network(network.getTarget()).getId());
    }
  }

  private Network network(String name) {
    Network found;
    try {
      found = swarm.network(name);
    } catch (ApiErrorException e) {
      if (e.status() == 404) {
        requireNotLocal(name);
      }
      throw e;
    }
    // A local network's name wins over a swarm network's ID prefix.
    if (found.getId().startsWith(name)
        && !EngineNetworkLookup.isId(name, found.getId())
        && !found.getSpec().getAnnotations().getName().equals(name)) {
      requireNotLocal(name);
    }
    return found;
  }

  private void requireNotLocal(String name) {
    if (engine.flatMap(inner -> new EngineNetworkLookup(inner).find(name)).isPresent()) {
      throw new ApiErrorException(
          403,
          "network %s is local to this node: a service requires a swarm-scoped network, such as an overlay network"
              .formatted(name));
    }
  }
}
