package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.worker.driver.secret.FileMount;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.AnonymousVolumeFinder;
import dev.swarm.worker.network.dns.DnsDefaults;
import dev.swarm.worker.network.dns.HostsFile;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/**
 * Creates, finds, stops and removes task containers, which are identified by Docker's swarm labels.
 * Calls block and throw {@link ApiException}. Thread-safe.
 */
final class TaskContainerClient {
  private static final String OF_ANY_TASK = "com.docker.swarm.task=";
  private static final String OF_TASK = ContainerCreateRequest.LABEL + "task.id=";
  private static final String OF_NODE = ContainerCreateRequest.LABEL + "node.id=";
  private static final long GRACE_SECONDS_DEFAULT = 10;

  private final EngineApi api;
  private final HostPortAllocator freePorts = new HostPortAllocator();
  private final TaskDnsConfigurer dns;
  private final TaskLogLimiter logs;
  private final InspectedVolumes volumes = new InspectedVolumes();

  TaskContainerClient(EngineApi api) {
    this.api = api;
    this.dns = new TaskDnsConfigurer(api, DnsDefaults.ofThisHost());
    this.logs = new TaskLogLimiter(api);
  }

  void engineReconnected() {
    logs.engineReconnected();
  }

  /**
   * Creates the task's container, connects it to its networks and returns its ID. The creation has
   * no timeout: the engine keeps waiting for a mount, and would reject the name in a second call.
   */
  String create(Task task, List<FileMount> files, List<ContainerNetwork> attachments) {
    String id =
        logs.create(
            task,
            limited ->
                api.postWithoutTimeout(
                        "/containers/create?name="
                            + EngineApi.escape(ContainerCreateRequest.name(task)),
                        ContainerCreateRequest.of(
                            dns.withDefaultOptions(freePorts.assign(limited), attachments),
                            files,
                            dns.withHostsFileOptions(task, HostsFile.ANY_CONTAINER, attachments)))
                    .path("Id")
                    .asText());
    // Older engines accept only the first network at creation.
    List<ContainerNetwork> all = dns.withHostsFileOptions(task, id, attachments);
    connect(id, all.stream().skip(1).toList());
    return id;
  }

  /** Connects a container to the networks that it lacks, as after an interrupted attempt. */
  void connectMissing(Task task, String containerId, List<ContainerNetwork> attachments) {
    InspectedContainer container = inspect(containerId);
    connect(
        containerId,
        dns.withHostsFileOptions(task, containerId, attachments).stream()
            .filter(attachment -> !container.isOn(attachment.network()))
            .toList());
  }

  private void connect(String containerId, List<ContainerNetwork> attachments) {
    for (ContainerNetwork attachment : attachments) {
      if (!attachment.isHost()) {
        api.post(
            "/networks/" + EngineApi.escape(attachment.network()) + "/connect",
            EngineApi.JSON
                .createObjectNode()
                .put("Container", containerId)
                .set("EndpointConfig", attachment.endpoint()));
      }
    }
  }

  void start(String containerId) {
    api.post("/containers/" + containerId + "/start", EngineApi.JSON.createObjectNode());
  }

  InspectedContainer inspect(String containerId) {
    InspectedContainer container =
        new InspectedContainer(api.get("/containers/" + containerId + "/json"));
    volumes.note(container);
    return container;
  }

  AnonymousVolumeFinder anonymousVolumes() {
    return volumes;
  }

  Optional<InspectedContainer> inspectIfExists(String containerId) {
    try {
      return Optional.of(inspect(containerId));
    } catch (ApiException e) {
      if (e.status() == 404) {
        return Optional.empty();
      }
      throw e;
    }
  }

  Optional<String> find(String taskId) {
    return list(OF_TASK + taskId)
        .valueStream()
        .filter(container -> !PreStartRequest.isHook(container))
        .map(container -> container.path("Id"))
        .filter(JsonNode::isTextual)
        .map(JsonNode::asText)
        .findFirst();
  }

  List<String> tasksOf(String nodeId) {
    return StreamSupport.stream(list(OF_NODE + nodeId).spliterator(), false)
        .map(c -> c.path("Labels").path(ContainerCreateRequest.LABEL + "task.id").asText())
        .filter(id -> !id.isEmpty())
        .distinct()
        .sorted()
        .toList();
  }

  /** Lists the containers of a service's tasks, newest first. */
  JsonNode ofService(String serviceId) {
    return list(ContainerCreateRequest.LABEL + "service.id=" + serviceId);
  }

  /** Lists all task containers, even those created under an earlier node ID. */
  JsonNode ofAllTasks() {
    return list(OF_ANY_TASK);
  }

  /** Stops a container with the task's grace period, if the container exists and is running. */
  Unit end(Task task, String containerId) {
    try {
      return end(task, inspect(containerId));
    } catch (ApiException e) {
      if (e.status() == 404) {
        return Unit.NONE;
      }
      throw e;
    }
  }

  /** Stops a container with the task's grace period, and returns its final status. */
  Unit end(Task task, InspectedContainer inspectedContainer) {
    if (inspectedContainer.isRunning()) {
      stop(task, inspectedContainer.id());
    }
    return inspect(inspectedContainer.id()).unit(task);
  }

  void stop(Task task, String containerId) {
    stop(containerId, graceSeconds(task));
  }

  /** Stops a container without a grace period, if it runs. */
  void kill(String containerId) {
    stop(containerId, 0);
  }

  private void stop(String containerId, long graceSeconds) {
    try {
      api.postWithoutTimeout("/containers/" + containerId + "/stop?t=" + graceSeconds);
    } catch (ApiException e) {
      if (e.status() != 304 && e.status() != 404) {
        throw e;
      }
    }
  }

  private static long graceSeconds(Task task) {
    ContainerSpec spec = task.getSpec().getContainer();
    com.google.protobuf.Duration grace = spec.getStopGracePeriod();
    return spec.hasStopGracePeriod()
        ? grace.getSeconds() + (grace.getNanos() > 0 ? 1 : 0)
        : GRACE_SECONDS_DEFAULT;
  }

  void delete(String taskId) {
    volumes.forget(taskId);
    for (JsonNode container : list(OF_TASK + taskId)) {
      try {
        new ContainerRemover(api).remove(container, /* force= */ true);
      } catch (ApiException e) {
        // The container is already removed, or its removal is in progress.
        if (e.status() != 404 && e.status() != 409) {
          throw e;
        }
      }
    }
  }

  private JsonNode list(String label) {
    ObjectNode filter = EngineApi.JSON.createObjectNode();
    ContainerCreateRequest.strings(filter, "label", List.of(label));
    return api.get("/containers/json?all=1&filters=" + EngineApi.escape(filter.toString()));
  }
}
