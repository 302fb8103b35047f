package dev.swarm.core.model.spec;

import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An update setting that a project's file leaves to the managers. A spec cannot tell an absent
 * order from {@code stop-first}, so a label lists these settings.
 */
public enum ProjectDefault {
  ORDER("order"),
  ROLLBACK_ORDER("rollback-order"),
  FAILURE_ACTION("failure-action");

  public static final String LABEL = "swarm.compose.defaults";

  private final String key;

  ProjectDefault(String key) {
    this.key = key;
  }

  /** Returns the settings in the service's label. */
  public static List<ProjectDefault> in(ServiceSpec spec) {
    List<String> keys = List.of(spec.getAnnotations().getLabelsOrDefault(LABEL, "").split(","));
    return Stream.of(values()).filter(setting -> keys.contains(setting.key)).toList();
  }

  /** Sets the label, or removes it if there are no settings. */
  public static void label(ServiceSpec.Builder spec, Collection<ProjectDefault> settings) {
    if (settings.isEmpty()) {
      spec.getAnnotationsBuilder().removeLabels(LABEL);
      return;
    }
    String keys = settings.stream().map(setting -> setting.key).collect(Collectors.joining(","));
    spec.getAnnotationsBuilder().putLabels(LABEL, keys);
  }

  /** Returns the spec with the values that keep the old task serving, for these settings. */
  public static ServiceSpec apply(ServiceSpec spec, Collection<ProjectDefault> settings) {
    ServiceSpec.Builder result = spec.toBuilder();
    label(result, settings);
    for (ProjectDefault setting : settings) {
      switch (setting) {
        case ORDER -> update(result).setOrder(UpdateOrder.START_FIRST);
        case ROLLBACK_ORDER -> rollback(result).setOrder(UpdateOrder.START_FIRST);
        case FAILURE_ACTION -> update(result).setFailureAction(FailureAction.ROLLBACK);
      }
    }
    return result.build();
  }

  private static UpdateConfig.Builder update(ServiceSpec.Builder spec) {
    return spec.hasUpdate()
        ? spec.getUpdateBuilder()
        : spec.getUpdateBuilder().setParallelism(Defaults.UPDATE_PARALLELISM);
  }

  private static UpdateConfig.Builder rollback(ServiceSpec.Builder spec) {
    return spec.hasRollback()
        ? spec.getRollbackBuilder()
        : spec.getRollbackBuilder().setParallelism(Defaults.UPDATE_PARALLELISM);
  }
}
