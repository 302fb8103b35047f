package dev.swarm.cli.client.command.spec;

import com.google.protobuf.BoolValue;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.compose.file.EnvVariableReader;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.model.spec.ContainerSyntax;
import dev.swarm.core.model.spec.Defaults;
import dev.swarm.core.model.spec.PortSyntax;
import dev.swarm.v1.ProcessSpec;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.GlobalJob;
import docker.swarmkit.v1.GlobalService;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds a service spec from the flags of {@code service create}. */
public final class ServiceSpecBuilder {
  static final String JOBS_ONLY = "--max-concurrent is for replicated jobs only";

  private final ParsedFlags flags;
  private final EnvVariableReader environment;
  private final ObjectIdResolver resolver;

  private ServiceSpecBuilder(
      ParsedFlags flags, Map<String, String> environment, ObjectIdResolver resolver) {
    this.flags = flags;
    this.environment = new EnvVariableReader(environment);
    this.resolver = resolver;
  }

  /**
   * Builds the spec.
   *
   * @param operands the image, or the executable with {@code --runtime process}, and its arguments
   * @param environment the client's environment variables
   * @throws UsageError for invalid or conflicting flags
   */
  public static ServiceSpec.Builder of(
      ParsedFlags flags,
      List<String> operands,
      Map<String, String> environment,
      ObjectIdResolver resolver)
      throws IOException {
    return new ServiceSpecBuilder(flags, environment, resolver).spec(operands);
  }

  private ServiceSpec.Builder spec(List<String> operands) throws IOException {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(flags.text("name"));
    new ServicePolicyFlagApplier(flags).apply(spec);
    TaskSpec.Builder task = spec.getTaskBuilder();
    if (flags.text("runtime").equals(ProcessRuntimeFlagValidator.NAME)) {
      ProcessRuntimeFlagValidator.check(flags);
      task.getGenericBuilder().setKind(ProcessRuntimeFlagValidator.NAME);
      new RuntimeFlagApplier(flags)
          .process(
              task,
              ProcessSpec.newBuilder().addAllCommand(operands).addAllEnv(variables()),
              resolver);
    } else {
      container(task.getContainerBuilder(), operands);
    }
    task(task);
    mode(spec);
    reject(
        (spec.hasReplicatedJob() || spec.hasGlobalJob())
            && (spec.hasUpdate() || spec.hasRollback()),
        "--update-… and --rollback-… flags cannot be used with jobs");
    flags.values("publish", PortSyntax::parse).forEach(spec.getEndpointBuilder()::addAllPorts);
    return spec;
  }

  private void container(ContainerSpec.Builder container, List<String> operands)
      throws IOException {
    container
        .setImage(ImageReference.normalized(operands.getFirst()))
        .addAllArgs(operands.subList(1, operands.size()))
        .addAllEnv(variables())
        .addAllGroups(flags.all("group"))
        .setInit(BoolValue.of(false))
        .addAllMounts(flags.values("mount", MountParser::parse))
        .addAllHosts(flags.values("host", FlagValueParsers::extraHost))
        .getDnsConfigBuilder()
        .addAllNameservers(flags.values("dns", ContainerSyntax::ip))
        .addAllSearch(flags.values("dns-search", FlagValueParsers::dnsSearch))
        .addAllOptions(flags.all("dns-option"));
    flags.values("ulimit", FlagValueParsers::ulimit).stream()
        .sorted(Comparator.comparing(ContainerSpec.Ulimit::getName))
        .forEach(container::addUlimits);
    ContainerSyntax.setCapabilities(
        container,
        ContainerSyntax.capabilities(flags.all("cap-add")),
        ContainerSyntax.capabilities(flags.all("cap-drop")));
    new RuntimeFlagApplier(flags).container(container, resolver);
  }

  private void task(TaskSpec.Builder task) throws IOException {
    var networks = flags.values("network", NetworkAttachmentParser::parse);
    for (var network : networks) {
      network.setTarget(resolver.networkId(network.getTarget()));
    }
    networks.stream()
        .sorted(Comparator.comparing(NetworkAttachmentConfig.Builder::getTarget))
        .forEach(task::addNetworks);
    // Docker's client sends empty limits too, and a difference would replace the tasks in an
    // update.
    task.getResourcesBuilder()
        .mergeLimits(Resources.getDefaultInstance())
        .getReservationsBuilder()
        .addAllGeneric(flags.values("generic-resource", FlagValueParsers::genericResource));
    task.getPlacementBuilder().addAllConstraints(flags.all("constraint"));
  }

  private void mode(ServiceSpec.Builder spec) {
    Optional<Long> replicas = flags.value("replicas", NumberParser::uint);
    Optional<Long> concurrent = flags.value("max-concurrent", NumberParser::uint);
    String implied = flags.on("system") ? "global" : "replicated";
    String wanted = flags.text("mode").isEmpty() ? implied : flags.text("mode");
    switch (wanted) {
      case "replicated" ->
          spec.getReplicatedBuilder().setReplicas(replicas.orElse((long) Defaults.REPLICAS));
      case "replicated-job" ->
          spec.getReplicatedJobBuilder()
              .setMaxConcurrent(concurrent.or(() -> replicas).orElse(1L))
              .setTotalCompletions(replicas.or(() -> concurrent).orElse(1L));
      case "global" -> spec.setGlobal(GlobalService.getDefaultInstance());
      case "global-job" -> spec.setGlobalJob(GlobalJob.getDefaultInstance());
      default -> throw new IllegalStateException("mode " + wanted);
    }
    if (spec.hasGlobal() || spec.hasGlobalJob()) {
      String why = " cannot be used with --mode " + wanted + ", which runs one task on every node";
      reject(replicas.isPresent(), "--replicas" + why);
      reject(spec.getTask().getPlacement().getMaxReplicas() > 0, "--replicas-max-per-node" + why);
    }
    reject(concurrent.isPresent() && !spec.hasReplicatedJob(), JOBS_ONLY);
  }

  private static void reject(boolean condition, String message) {
    if (condition) {
      throw UsageError.conflict(message);
    }
  }

  private List<String> variables() {
    flags.hiddenValues("env", environment::complete);
    try {
      return environment.collect(flags.all("env-file"), flags.all("env"));
    } catch (IOException e) {
      throw UsageError.conflict(Reason.of(e));
    }
  }
}
