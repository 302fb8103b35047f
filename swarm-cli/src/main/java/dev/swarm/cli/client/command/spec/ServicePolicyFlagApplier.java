package dev.swarm.cli.client.command.spec;

import com.google.protobuf.Int64Value;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.spec.Defaults;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.OnDisconnect;
import dev.swarm.core.model.spec.RescheduleDelay;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.EndpointSpec.ResolutionMode;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.RestartPolicy;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateConfig;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.util.ArrayList;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Applies the label, policy, placement and resource flags that {@code service create} and {@code
 * service update} share.
 */
public final class ServicePolicyFlagApplier {
  private final ParsedFlags flags;

  ServicePolicyFlagApplier(ParsedFlags flags) {
    this.flags = flags;
  }

  void apply(ServiceSpec.Builder spec) {
    labels(spec.getAnnotationsBuilder());
    TaskSpec.Builder task = spec.getTaskBuilder();
    resources(task);
    restartPolicy(task);
    placement(task);
    if (!flags.text("log-driver").isEmpty()) {
      task.setLogDriver(
          Driver.newBuilder()
              .setName(flags.text("log-driver"))
              .putAllOptions(TextSplitter.map(flags.all("log-opt"))));
    }
    updatePolicy("update", spec.hasUpdate(), spec::getUpdateBuilder);
    updatePolicy("rollback", spec.hasRollback(), spec::getRollbackBuilder);
    choice("endpoint-mode", ResolutionMode.VIP)
        .ifPresent(mode -> spec.getEndpointBuilder().setMode(mode));
  }

  /**
   * Applies the label flags, and the settings that are labels so that Docker's client keeps them.
   */
  private void labels(Annotations.Builder spec) {
    ListFlag labels = new ListFlag(flags, "label");
    labels.removed().forEach(spec::removeLabels);
    spec.putAllLabels(TextSplitter.map(labels.added(FlagValueParsers::label)));
    switch (flags.text("on-disconnect")) {
      case "" -> {}
      case "run" -> spec.removeLabels(OnDisconnect.LABEL);
      case String stop -> spec.putLabels(OnDisconnect.LABEL, stop);
    }
    CanaryFlags.apply(flags, spec);
    rescheduleAfter(flags, spec);
    VolumeFlags.applyMultipleWriters(flags, spec);
    MaintenanceFlags.apply(flags, spec);
    SchedulingLabelFlags.apply(flags, spec);
    ScheduleFlags.apply(flags, spec);
  }

  /** Applies the flags that start with {@code word}: {@code update} or {@code rollback}. */
  private void updatePolicy(String word, boolean exists, Supplier<UpdateConfig.Builder> field) {
    if (Stream.of("parallelism", "delay", "monitor", "failure-action", "max-failure-ratio", "order")
        .noneMatch(name -> flags.has(word + "-" + name))) {
      return;
    }
    UpdateConfig.Builder config = field.get();
    if (!exists) {
      config
          .setParallelism(Defaults.UPDATE_PARALLELISM)
          .setMonitor(Durations.toWire(Defaults.UPDATE_MONITOR));
    }
    flags.value(word + "-parallelism", NumberParser::uint).ifPresent(config::setParallelism);
    flags.value(word + "-delay", FlagValueParsers::duration).ifPresent(config::setDelay);
    flags.value(word + "-monitor", FlagValueParsers::duration).ifPresent(config::setMonitor);
    // JSON has no infinity.
    flags
        .value(word + "-max-failure-ratio", NumberParser::ratio)
        .ifPresent(n -> config.setMaxFailureRatio(Math.min(n.floatValue(), Float.MAX_VALUE)));
    choice(word + "-failure-action", FailureAction.PAUSE).ifPresent(config::setFailureAction);
    choice(word + "-order", UpdateOrder.STOP_FIRST).ifPresent(config::setOrder);
  }

  private void restartPolicy(TaskSpec.Builder task) {
    if (!flags.hasAny(
        "restart-condition", "restart-delay", "restart-max-attempts", "restart-window")) {
      return;
    }
    if (!task.hasRestart()) {
      task.getRestartBuilder()
          .setCondition(RestartCondition.ANY)
          .setDelay(Durations.toWire(Defaults.RESTART_DELAY));
    }
    RestartPolicy.Builder policy = task.getRestartBuilder();
    choice("restart-condition", RestartCondition.ANY).ifPresent(policy::setCondition);
    flags.value("restart-delay", FlagValueParsers::duration).ifPresent(policy::setDelay);
    flags.value("restart-max-attempts", NumberParser::uint).ifPresent(policy::setMaxAttempts);
    flags.value("restart-window", FlagValueParsers::duration).ifPresent(policy::setWindow);
  }

  private void resources(TaskSpec.Builder task) {
    if (flags.hasAny("limit-cpu", "limit-memory")) {
      amounts("limit", task.getResourcesBuilder().getLimitsBuilder());
    }
    if (flags.hasAny("reserve-cpu", "reserve-memory")) {
      amounts("reserve", task.getResourcesBuilder().getReservationsBuilder());
    }
    flags
        .value("memory-swap", NumberParser::bytesOrUnlimited)
        .ifPresent(n -> task.getResourcesBuilder().setSwapBytes(Int64Value.of(n)));
    flags
        .value("memory-swappiness", NumberParser::signed)
        .ifPresent(n -> task.getResourcesBuilder().setMemorySwappiness(Int64Value.of(n)));
  }

  private void amounts(String word, Resources.Builder resources) {
    flags.value(word + "-cpu", NumberParser::nanoCpus).ifPresent(resources::setNanoCpus);
    flags.value(word + "-memory", NumberParser::bytes).ifPresent(resources::setMemoryBytes);
  }

  private void placement(TaskSpec.Builder task) {
    ListFlag flag = new ListFlag(flags, "placement-pref");
    if (flag.isGiven()) {
      var preferences = new ArrayList<>(task.getPlacement().getPreferencesList());
      preferences.removeAll(flag.removed(FlagValueParsers::placementPreference));
      preferences.addAll(flag.added(FlagValueParsers::placementPreference));
      task.getPlacementBuilder().clearPreferences().addAllPreferences(preferences);
    }
    flags
        .value("replicas-max-per-node", NumberParser::uint)
        .ifPresent(n -> task.getPlacementBuilder().setMaxReplicas(n));
  }

  private <E extends Enum<E>> Optional<E> choice(String flag, E unset) {
    return flags.value(flag, text -> FlagValueParsers.choice("--" + flag, text, unset));
  }

  /**
   * Applies {@code --reschedule-after}: how long to wait before replacing the tasks of a node that
   * is down. It is a label of the service or the swarm.
   */
  public static void rescheduleAfter(ParsedFlags flags, Annotations.Builder spec) {
    switch (flags.value("reschedule-after", ServicePolicyFlagApplier::rescheduleDelay).orElse("")) {
      case "" -> {}
      case "default" -> spec.removeLabels(RescheduleDelay.LABEL);
      case String delay -> spec.putLabels(RescheduleDelay.LABEL, delay);
    }
  }

  private static String rescheduleDelay(String text) {
    if (!text.equals("default") && RescheduleDelay.parse(text).isEmpty()) {
      throw new InvalidValueException(
          "never, default, or a duration up to 8760h such as 30s or 10m", text);
    }
    return text;
  }
}
