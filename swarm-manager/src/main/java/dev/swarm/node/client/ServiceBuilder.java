package dev.swarm.node.client;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.api.Privilege;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.AutoRebalance;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.EmbeddedService;
import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.MoveVolumes;
import dev.swarm.core.model.spec.MultipleWriters;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.model.spec.SecretVariables;
import dev.swarm.core.model.spec.Sidecar;
import dev.swarm.core.model.spec.SystemService;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.v1.ProcessSpec;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.EndpointSpec;
import docker.swarmkit.v1.FileTarget;
import docker.swarmkit.v1.GlobalService;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Placement;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.RestartPolicy;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Builds a service spec; see {@link Specs}. Common settings have their own methods, and {@link
 * #spec}, {@link #task} and {@link #container} give access to every other field:
 *
 * {@snippet :
 * container("web", "nginx")
 *     .replicas(3)
 *     .env("MODE", "production")
 *     .container(container -> container.setReadOnly(true))
 *     .spec(spec -> spec.getUpdateBuilder().setParallelism(2));
 * }
 *
 * <p>Each method modifies and returns this builder, which is not thread-safe. Repeating a call
 * changes nothing, so the same code can create and update a service. Methods for container settings
 * throw {@link IllegalStateException} if the service has another runtime.
 */
@PublicApi
public final class ServiceBuilder {
  private static final int READ_ONLY_FILE = 0444;

  private final ServiceSpec.Builder spec;

  ServiceBuilder(ServiceSpec.Builder spec) {
    this.spec = spec;
  }

  /**
   * Runs a fixed number of tasks.
   *
   * @throws IllegalArgumentException if the number is negative
   */
  public ServiceBuilder replicas(int replicas) {
    spec.getReplicatedBuilder().setReplicas(nonNegative(replicas, "replicas"));
    return this;
  }

  /** Runs one task on every eligible node. The mode of an existing service cannot change. */
  public ServiceBuilder global() {
    spec.setGlobal(GlobalService.getDefaultInstance());
    return this;
  }

  /**
   * Makes this a system service: a global service that also runs on paused and drained nodes, is
   * placed first, and is removed only by {@link Services#forceRemove}.
   */
  public ServiceBuilder system() {
    return global().label(SystemService.LABEL, "true");
  }

  /**
   * Makes this and later updates start {@code count} tasks of the new version beside the old ones,
   * and wait for {@link Updates#promote}; 0 turns canaries off.
   */
  public ServiceBuilder canaries(int count) {
    return label(CanaryPolicy.COUNT_LABEL, Integer.toString(count));
  }

  /** Promotes canaries automatically once they have been healthy for {@code delay}. */
  public ServiceBuilder promoteAfter(Duration delay) {
    Arguments.notNull("delay", delay);
    return label(CanaryPolicy.PROMOTE_LABEL, delay.toSeconds() + "s");
  }

  /** Moves replicas to a new or returning node once it has been stable for {@code delay}. */
  public ServiceBuilder rebalanceAfter(Duration delay) {
    Arguments.notNull("delay", delay);
    return label(AutoRebalance.LABEL, delay.toSeconds() + "s");
  }

  /**
   * Runs at most one instance of each replica, like {@code --on-disconnect stop=30s}. A node that
   * has no contact with the managers for {@code limit} stops the task, and the replacement waits
   * for that.
   *
   * @throws IllegalArgumentException unless the limit is from 10 s to 24 hours
   */
  public ServiceBuilder stopOnDisconnect(Duration limit) {
    Arguments.notNull("limit", limit);
    String value = "stop=" + limit.toSeconds() + "s";
    if (!OnDisconnect.isValid(
        Annotations.newBuilder().putLabels(OnDisconnect.LABEL, value).build())) {
      throw new IllegalArgumentException(
          "the disconnection limit must be from 10 s to 24 hours, but is " + limit);
    }
    return label(OnDisconnect.LABEL, value);
  }

  /** Sets whether a single replica keeps the anonymous volumes that it writes, as by default. */
  public ServiceBuilder keepAnonymousVolumes(boolean keep) {
    return label(AnonymousVolumePolicy.LABEL, String.valueOf(keep));
  }

  /**
   * Sets how long a task waits for its Down node before it is replaced; at most 365 days. The
   * replacement may start without the node's data, or beside a task that still writes shared
   * storage.
   */
  public ServiceBuilder rescheduleAfter(Duration delay) {
    Arguments.notNull("delay", delay);
    return label(RescheduleDelay.LABEL, delay.toSeconds() + "s");
  }

  /** Makes a task wait for its Down node without a limit, like {@code --reschedule-after never}. */
  public ServiceBuilder neverReschedule() {
    return label(RescheduleDelay.LABEL, "never");
  }

  /**
   * Lets several tasks write the same volume or host path at the same time, like {@code
   * --multiple-writers}: after scaling, in a start-first update, and while a node is Down.
   */
  public ServiceBuilder multipleWriters(boolean allowed) {
    return allowed
        ? label(MultipleWriters.LABEL, "true")
        : spec(service -> service.getAnnotationsBuilder().removeLabels(MultipleWriters.LABEL));
  }

  /**
   * Lets the tasks of this one update start without their data, if a new constraint excludes its
   * node, or a mount is renamed or removed. Requires feature level 12, and excludes {@link
   * #moveVolumes}.
   */
  public ServiceBuilder leaveVolumes() {
    return label(LeaveVolumes.LABEL, "true");
  }

  /**
   * Makes this one update move local volumes to where the tasks can run. From feature level 12, a
   * new constraint does that by default.
   */
  public ServiceBuilder moveVolumes() {
    return label(MoveVolumes.LABEL, "true");
  }

  /**
   * Lets an embedded service's tasks divide their work by {@code TaskContext.slot} and {@code
   * shards}. Scaling the service then restarts all its tasks.
   */
  public ServiceBuilder sharded() {
    return label(EmbeddedService.SHARDED, "true");
  }

  /**
   * Sets the {@linkplain HttpsProxy proxy}'s routes to the service, like {@code
   * shop.example.com/api:9000}.
   */
  public ServiceBuilder domain(String... routes) {
    Arguments.notNull("routes", routes);
    return label(DomainRoute.LABEL, String.join(",", routes));
  }

  /**
   * Sets an option of all the service's {@linkplain #domain routes}.
   *
   * @param option {@code access-log}, {@code allow}, {@code basic-auth}, {@code compress}, {@code
   *     header.NAME}, {@code protocol}, {@code redirect} or {@code strip-prefix}
   */
  public ServiceBuilder routeOption(String option, String value) {
    Arguments.notNull("option", option, "value", value);
    return label(RouteOption.PREFIX + option, value);
  }

  /**
   * Sets an option of one route, like {@code shop.example.com/admin}, and of the service's routes
   * below its path.
   */
  public ServiceBuilder routeOption(String route, String option, String value) {
    Arguments.notNull("route", route, "option", option);
    return routeOption(option + "@" + route, value);
  }

  /**
   * Runs tasks to completion. The mode of an existing service cannot change.
   *
   * @param completions the number of tasks that must succeed
   * @param maxConcurrent the number of tasks that may run concurrently
   * @throws IllegalArgumentException if a number is negative
   * @see Rollout#awaitCompletion
   */
  public ServiceBuilder job(int completions, int maxConcurrent) {
    spec.getReplicatedJobBuilder()
        .setTotalCompletions(nonNegative(completions, "completions"))
        .setMaxConcurrent(nonNegative(maxConcurrent, "maxConcurrent"));
    return this;
  }

  /**
   * Runs a {@linkplain #job job} on a schedule, instead of when it is created or updated.
   *
   * @see Jobs
   */
  public ServiceBuilder schedule(JobSchedule schedule) {
    Arguments.notNull("schedule", schedule);
    schedule.writeTo(spec.getAnnotationsBuilder());
    return this;
  }

  /** Sets a label on the service. */
  public ServiceBuilder label(String key, String value) {
    Arguments.notNull("key", key, "value", value);
    spec.getAnnotationsBuilder().putLabels(key, value);
    return this;
  }

  /** Adds a placement constraint, such as {@code node.role==worker}. */
  public ServiceBuilder constraint(String expression) {
    Arguments.notNull("expression", expression);
    Placement.Builder placement = spec.getTaskBuilder().getPlacementBuilder();
    if (!placement.getConstraintsList().contains(expression)) {
      placement.addConstraints(expression);
    }
    return this;
  }

  /**
   * Keeps the tasks off the nodes of matching services, and those services off the tasks' nodes.
   *
   * @param pattern a service name with the wildcards {@code *} and {@code ?}
   */
  public ServiceBuilder conflicts(String pattern) {
    Arguments.notNull("pattern", pattern);
    return addToLabel(PlacementRules.CONFLICTS_LABEL, pattern);
  }

  /** Runs the tasks only on nodes that have a task of another service. */
  public ServiceBuilder with(String service) {
    Arguments.notNull("service", service);
    return addToLabel(PlacementRules.WITH_LABEL, service);
  }

  /**
   * Runs one task beside each task of {@code owner}, in that task's network namespace. An empty
   * name makes the service an ordinary one again.
   */
  public ServiceBuilder sidecarOf(String owner) {
    Arguments.notNull("owner", owner);
    spec.getAnnotationsBuilder()
        .removeLabels(Sidecar.OWNER_LABEL)
        .removeLabels(Sidecar.SHARES_LABEL);
    return owner.isEmpty() ? this : label(Sidecar.OWNER_LABEL, owner);
  }

  /**
   * Runs one task beside each task of {@code owner}.
   *
   * @param namespaces those of {@code network}, {@code pid} and {@code ipc} that the tasks share
   */
  public ServiceBuilder sidecarOf(String owner, List<String> namespaces) {
    Arguments.notNull("owner", owner, "namespaces", namespaces);
    sidecarOf(owner);
    return owner.isEmpty() ? this : label(Sidecar.SHARES_LABEL, String.join(",", namespaces));
  }

  /** Sets the size of the containers' {@code /dev/shm}. Zero means the engine's default. */
  public ServiceBuilder shmSize(long bytes) {
    return option(ContainerOption.SHM_SIZE, ContainerOption.sizeText(bytes));
  }

  /** Sets whether the containers are privileged, which needs {@link Privilege#PRIVILEGED}. */
  public ServiceBuilder privileged(boolean privileged) {
    return option(ContainerOption.PRIVILEGED, privileged ? "true" : "");
  }

  /** Requests GPUs, such as {@code all} or {@code 2}, which needs {@link Privilege#GPUS}. */
  public ServiceBuilder gpus(String request) {
    Arguments.notNull("request", request);
    return option(ContainerOption.GPUS, request);
  }

  /** Adds a host device, such as {@code /dev/fuse}, which needs {@link Privilege#DEVICES}. */
  public ServiceBuilder device(String device) {
    Arguments.notNull("device", device);
    return addToOption(ContainerOption.DEVICES, device);
  }

  /**
   * Adds a security option. All but {@code no-new-privileges} need {@link Privilege#SECURITY_OPT}.
   */
  public ServiceBuilder securityOption(String option) {
    Arguments.notNull("option", option);
    return addToOption(ContainerOption.SECURITY_OPT, option);
  }

  private ServiceBuilder addToLabel(String key, String entry) {
    String old = spec.getAnnotations().getLabelsOrDefault(key, "");
    List<String> entries = old.isEmpty() ? List.of() : List.of(old.split(",", -1));
    return label(key, String.join(",", put(entries, entry, entry::equals)));
  }

  private ServiceBuilder addToOption(ContainerOption option, String entry) {
    List<String> old = option.split(spec.getAnnotations().getLabelsOrDefault(option.label(), ""));
    return option(option, option.join(put(old, entry, entry::equals)));
  }

  private ServiceBuilder option(ContainerOption option, String value) {
    container(builder -> spec.getAnnotationsBuilder().removeLabels(option.label()));
    return value.isEmpty() ? this : label(option.label(), value);
  }

  /** Reserves CPUs and memory on each task's node. Zero reserves nothing. */
  public ServiceBuilder reserve(double cpus, long memoryBytes) {
    set(spec.getTaskBuilder().getResourcesBuilder().getReservationsBuilder(), cpus, memoryBytes);
    return this;
  }

  /** Limits each task's CPUs and memory. Zero means no limit. */
  public ServiceBuilder limit(double cpus, long memoryBytes) {
    set(spec.getTaskBuilder().getResourcesBuilder().getLimitsBuilder(), cpus, memoryBytes);
    return this;
  }

  /** Sets when a task that has exited is replaced. The default is {@code ANY}, after 5 s. */
  public ServiceBuilder restart(RestartPolicy.RestartCondition condition, Duration delay) {
    Arguments.notNull("condition", condition, "delay", delay);
    spec.getTaskBuilder()
        .getRestartBuilder()
        .setCondition(condition)
        .setDelay(Durations.toWire(delay));
    return this;
  }

  /** Attaches the tasks to a network. */
  public ServiceBuilder network(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    TaskSpec.Builder task = spec.getTaskBuilder();
    if (task.getNetworksList().stream().noneMatch(other -> other.getTarget().equals(nameOrId))) {
      task.addNetworksBuilder().setTarget(nameOrId);
    }
    return this;
  }

  /**
   * Publishes a TCP port on every node, through the routing mesh.
   *
   * @param published the port on the nodes, or 0 to let the managers choose one
   * @param target the port in the container
   */
  public ServiceBuilder publish(int published, int target) {
    EndpointSpec.Builder endpoint = spec.getEndpointBuilder();
    List<PortConfig> ports =
        put(
            endpoint.getPortsList(),
            PortConfig.newBuilder().setPublishedPort(published).setTargetPort(target).build(),
            port ->
                port.getProtocol() == PortConfig.Protocol.TCP
                    && port.getPublishedPort() == published
                    && (published != 0 || port.getTargetPort() == target));
    endpoint.clearPorts().addAllPorts(ports);
    return this;
  }

  /** Sets the container's image. */
  public ServiceBuilder image(String image) {
    Arguments.notNull("image", image);
    return container(container -> container.setImage(image));
  }

  /** Replaces the image's entrypoint. */
  public ServiceBuilder entrypoint(String... entrypoint) {
    Arguments.notNull("entrypoint", entrypoint);
    return container(container -> container.clearCommand().addAllCommand(List.of(entrypoint)));
  }

  /** Replaces the image's command, like the arguments after the image in {@code service create}. */
  public ServiceBuilder args(String... args) {
    Arguments.notNull("args", args);
    return container(container -> container.clearArgs().addAllArgs(List.of(args)));
  }

  /** Sets an environment variable of a container or a process. */
  public ServiceBuilder env(String name, String value) {
    Arguments.notNull("name", name, "value", value);
    Any payload = spec.getTask().getGeneric().getPayload();
    if (!payload.is(ProcessSpec.class)) {
      return container(container -> {
        List<String> env = withVariable(container.getEnvList(), name, value);
        container.clearEnv().addAllEnv(env);
      });
    }
    try {
      ProcessSpec process = payload.unpack(ProcessSpec.class);
      List<String> env = withVariable(process.getEnvList(), name, value);
      return payload(process.toBuilder().clearEnv().addAllEnv(env).build());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the service's process spec is malformed", e);
    }
  }

  /** Mounts a named volume in the container, replacing any other mount at {@code target}. */
  public ServiceBuilder volume(String name, String target) {
    Arguments.notNull("name", name, "target", target);
    return mount(Mount.Type.VOLUME, name, target);
  }

  /**
   * Mounts a cluster volume in the container, replacing any other mount at {@code target}.
   *
   * @param source the volume's name, or {@code group:NAME} for any volume of a group
   */
  public ServiceBuilder clusterVolume(String source, String target) {
    Arguments.notNull("source", source, "target", target);
    return mount(Mount.Type.CLUSTER, source, target);
  }

  private ServiceBuilder mount(Mount.Type type, String source, String target) {
    Mount mount = Mount.newBuilder().setType(type).setSource(source).setTarget(target).build();
    return container(container -> {
      List<Mount> mounts =
          put(container.getMountsList(), mount, other -> other.getTarget().equals(target));
      container.clearMounts().addAllMounts(mounts);
    });
  }

  /** Gives the tasks a secret under its own name; see {@link #secret(String, String)}. */
  public ServiceBuilder secret(String name) {
    Arguments.notNull("name", name);
    return secret(name, name);
  }

  /**
   * Gives the tasks a secret, replacing any other secret at {@code target}.
   *
   * @param target in a container, an absolute path or a path relative to {@code /run/secrets}; for
   *     a custom engine, the name by which the task asks for the secret
   */
  public ServiceBuilder secret(String name, String target) {
    Arguments.notNull("name", name, "target", target);
    var secret = SecretReference.newBuilder().setSecretName(name).setFile(file(target)).build();
    List<SecretReference> secrets =
        put(TaskFiles.secrets(spec.getTask()), secret, s -> s.getFile().getName().equals(target));
    return spec.getTask().hasGeneric()
        ? task(task -> task.getGenericBuilder().clearSecrets().addAllSecrets(secrets))
        : container(container -> container.clearSecrets().addAllSecrets(secrets));
  }

  /**
   * Sets an environment variable of a container or a process from a secret, without one trailing
   * line break. The spec holds only a reference, with the target {@code env:VARIABLE}. A custom
   * engine reads the secret by that target.
   */
  public ServiceBuilder secretEnv(String name, String variable) {
    Arguments.notNull("name", name, "variable", variable);
    return secret(name, SecretVariables.PREFIX + variable);
  }

  /**
   * Gives the tasks a config, replacing any other config at {@code target}.
   *
   * @param target in a container, a path; for a custom engine, the name by which the task asks for
   *     the config
   */
  public ServiceBuilder config(String name, String target) {
    Arguments.notNull("name", name, "target", target);
    var config = ConfigReference.newBuilder().setConfigName(name).setFile(file(target)).build();
    List<ConfigReference> configs =
        put(TaskFiles.configs(spec.getTask()), config, c -> c.getFile().getName().equals(target));
    return spec.getTask().hasGeneric()
        ? task(task -> task.getGenericBuilder().clearConfigs().addAllConfigs(configs))
        : container(container -> container.clearConfigs().addAllConfigs(configs));
  }

  /** Replaces the payload for a custom engine with text; see {@link #payload(Message)}. */
  public ServiceBuilder payload(String payload) {
    Arguments.notNull("payload", payload);
    return payload(StringValue.of(payload));
  }

  /**
   * Replaces the payload for a custom engine.
   *
   * @throws IllegalStateException if the service runs containers
   */
  public ServiceBuilder payload(Message payload) {
    Arguments.notNull("payload", payload);
    if (!spec.getTask().hasGeneric()) {
      throw new IllegalStateException(
          "cannot change the payload: service %s runs containers"
              .formatted(spec.getAnnotations().getName()));
    }
    spec.getTaskBuilder().getGenericBuilder().setPayload(Any.pack(payload));
    return this;
  }

  /** Edits the container's protobuf spec. */
  public ServiceBuilder container(Consumer<ContainerSpec.Builder> edit) {
    Arguments.notNull("edit", edit);
    if (!spec.getTask().hasContainer()) {
      throw new IllegalStateException(
          "cannot change a container setting: service %s does not run containers"
              .formatted(spec.getAnnotations().getName()));
    }
    edit.accept(spec.getTaskBuilder().getContainerBuilder());
    return this;
  }

  /** Edits the tasks' protobuf spec. */
  public ServiceBuilder task(Consumer<TaskSpec.Builder> edit) {
    Arguments.notNull("edit", edit);
    edit.accept(spec.getTaskBuilder());
    return this;
  }

  /** Edits the full protobuf spec. */
  public ServiceBuilder spec(Consumer<ServiceSpec.Builder> edit) {
    Arguments.notNull("edit", edit);
    edit.accept(spec);
    return this;
  }

  /**
   * Returns the service spec. Secret and config IDs are looked up, and the spec is validated, when
   * it is submitted.
   */
  public ServiceSpec build() {
    return spec.build();
  }

  private static int nonNegative(int count, String name) {
    if (count < 0) {
      throw new IllegalArgumentException(name + " must not be negative, but is " + count);
    }
    return count;
  }

  private static void set(Resources.Builder resources, double cpus, long memoryBytes) {
    resources.setNanoCpus(Math.round(cpus * 1e9)).setMemoryBytes(memoryBytes);
  }

  private static FileTarget file(String path) {
    return FileTarget.newBuilder()
        .setName(path)
        .setUid("0")
        .setGid("0")
        .setMode(READ_ONLY_FILE)
        .build();
  }

  private static List<String> withVariable(List<String> env, String name, String value) {
    return put(env, name + "=" + value, other -> other.split("=", 2)[0].equals(name));
  }

  /**
   * Replaces matching elements in place, or else appends. Reordering a spec's list would restart
   * the tasks.
   */
  private static <T> List<T> put(List<T> list, T element, Predicate<T> replaced) {
    return list.stream().anyMatch(replaced)
        ? list.stream().map(other -> replaced.test(other) ? element : other).toList()
        : Stream.concat(list.stream(), Stream.of(element)).toList();
  }
}
