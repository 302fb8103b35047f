package dev.swarm.compose.file;

import dev.swarm.compose.yaml.ComposeValues;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.model.spec.Defaults;
import docker.swarmkit.v1.EndpointSpec;
import docker.swarmkit.v1.GlobalJob;
import docker.swarmkit.v1.GlobalService;
import docker.swarmkit.v1.Placement;
import docker.swarmkit.v1.ResourceRequirements;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.RestartPolicy;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.util.Optional;

/** Converts the {@code deploy:} section of a Compose service to parts of a ServiceSpec. */
public final class ComposeDeployConverter {
  private ComposeDeployConverter() {}

  public static void convert(Mapping service, ServiceSpec.Builder spec) {
    Mapping deploy = service.child("deploy");
    mode(service, spec);
    deploy.get("update_config").ifPresent(config -> spec.setUpdate(update((Mapping) config)));
    deploy.get("rollback_config").ifPresent(config -> spec.setRollback(update((Mapping) config)));
    ComposeValues.choice(deploy, "endpoint_mode", EndpointSpec.ResolutionMode.class)
        .ifPresent(spec.getEndpointBuilder()::setMode);
    TaskSpec.Builder task = spec.getTaskBuilder();
    task.setResources(resources(deploy.child("resources")))
        .setPlacement(placement(deploy.child("placement")));
    Optional<YamlValue> policy = deploy.get("restart_policy");
    if (policy.isPresent()) {
      task.setRestart(restartPolicy((Mapping) policy.get()));
    } else {
      service
          .scalar("restart")
          .flatMap(ComposeDeployConverter::restart)
          .ifPresent(task::setRestart);
    }
  }

  private static void mode(Mapping service, ServiceSpec.Builder spec) {
    Mapping deploy = service.child("deploy");
    long count = replicaCount(service);
    switch (deploy.text("mode").orElse("replicated")) {
      case "global" -> spec.setGlobal(GlobalService.getDefaultInstance());
      case "global-job" -> spec.setGlobalJob(GlobalJob.getDefaultInstance());
      case "replicated-job" ->
          spec.getReplicatedJobBuilder().setMaxConcurrent(count).setTotalCompletions(count);
      default -> spec.getReplicatedBuilder().setReplicas(count);
    }
    if (!spec.hasGlobal() && !spec.hasGlobalJob()) {
      return;
    }
    Optional<Scalar> replicas = deploy.scalar("replicas");
    if (replicas.isEmpty()) {
      replicas = service.scalar("scale");
    }
    if (replicas.isPresent()) {
      throw replicas
          .get()
          .position()
          .error("replicas can only be used with replicated or replicated-job mode");
    }
  }

  private static long replicaCount(Mapping service) {
    Optional<Long> replicas = ComposeValues.natural(service.child("deploy"), "replicas");
    if (replicas.isPresent()) {
      return replicas.get();
    }
    return ComposeValues.natural(service, "scale").orElse((long) Defaults.REPLICAS);
  }

  private static UpdateConfig.Builder update(Mapping config) {
    UpdateConfig.Builder update =
        UpdateConfig.newBuilder()
            .setParallelism(ComposeValues.natural(config, "parallelism").orElse(1L));
    ComposeValues.nonZeroDuration(config, "delay").ifPresent(update::setDelay);
    ComposeValues.nonZeroDuration(config, "monitor").ifPresent(update::setMonitor);
    ComposeValues.choice(config, "failure_action", UpdateConfig.FailureAction.class)
        .ifPresent(update::setFailureAction);
    ComposeValues.choice(config, "order", UpdateConfig.UpdateOrder.class)
        .ifPresent(update::setOrder);
    config
        .text("max_failure_ratio")
        .ifPresent(ratio ->
            update.setMaxFailureRatio(
                Math.min(NumberParser.ratio(ratio).floatValue(), Float.MAX_VALUE)));
    return update;
  }

  private static ResourceRequirements.Builder resources(Mapping resources) {
    ResourceRequirements.Builder requirements = ResourceRequirements.newBuilder();
    resources.get("limits").ifPresent(limits -> requirements.setLimits(amounts((Mapping) limits)));
    resources
        .get("reservations")
        .ifPresent(reserved -> requirements.setReservations(amounts((Mapping) reserved)));
    for (YamlValue item : resources.child("reservations").items("generic_resources")) {
      Mapping discrete = ((Mapping) item).child("discrete_resource_spec");
      requirements
          .getReservationsBuilder()
          .addGenericBuilder()
          .getDiscreteResourceSpecBuilder()
          .setKind(discrete.text("kind").orElse(""))
          .setValue(ComposeValues.natural(discrete, "value").orElse(0L));
    }
    return requirements;
  }

  private static Resources.Builder amounts(Mapping from) {
    return Resources.newBuilder()
        .setNanoCpus(from.text("cpus").map(NumberParser::nanoCpus).orElse(0L))
        .setMemoryBytes(from.text("memory").map(NumberParser::bytes).orElse(0L));
  }

  private static RestartPolicy.Builder restartPolicy(Mapping policy) {
    RestartPolicy.Builder restart =
        RestartPolicy.newBuilder()
            .setCondition(
                ComposeValues.choice(policy, "condition", RestartCondition.class)
                    .orElse(RestartCondition.ANY));
    ComposeValues.duration(policy, "delay").ifPresent(restart::setDelay);
    ComposeValues.natural(policy, "max_attempts").ifPresent(restart::setMaxAttempts);
    ComposeValues.duration(policy, "window").ifPresent(restart::setWindow);
    return restart;
  }

  private static Optional<RestartPolicy.Builder> restart(Scalar restart) {
    String text = restart.text();
    int colon = text.indexOf(':');
    String attempts = colon < 0 ? "" : text.substring(colon + 1);
    String name = colon < 0 ? text : text.substring(0, colon);
    boolean counts = name.equals("on-failure") && attempts.matches("\\d{1,9}");
    if (colon >= 0 && !counts) {
      throw restart
          .position()
          .error("\"" + text + "\" must be a restart policy name or on-failure:ATTEMPTS");
    }
    RestartPolicy.Builder policy =
        RestartPolicy.newBuilder().setMaxAttempts(counts ? Long.parseLong(attempts) : 0);
    return switch (name) {
      case "", "no" -> Optional.empty();
      case "always", "unless-stopped" -> Optional.of(policy.setCondition(RestartCondition.ANY));
      case "on-failure" -> Optional.of(policy.setCondition(RestartCondition.ON_FAILURE));
      default ->
          throw restart
              .position()
              .error(
                  "unknown policy '%s' (must be one of 'no', 'always', 'on-failure', or 'unless-stopped')"
                      .formatted(name));
    };
  }

  private static Placement.Builder placement(Mapping from) {
    Placement.Builder placement =
        Placement.newBuilder().addAllConstraints(from.texts("constraints"));
    for (YamlValue item : from.items("preferences")) {
      placement
          .addPreferencesBuilder()
          .getSpreadBuilder()
          .setSpreadDescriptor(((Mapping) item).text("spread").orElse(""));
    }
    return placement.setMaxReplicas(
        ComposeValues.natural(from, "max_replicas_per_node").orElse(0L));
  }
}
