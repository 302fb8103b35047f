package dev.swarm.core.control.revision;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.SpecDifferences;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Indexes;
import dev.swarm.core.store.Snapshot;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Comparator;
import java.util.List;

/** Finds and compares the services of a stack, which only a label identifies. */
public final class StackMembers {

  private StackMembers() {}

  /** Returns the stack of an object; empty text if it belongs to none. */
  public static String stackOf(Annotations annotations) {
    return StackLabel.of(annotations);
  }

  /** Returns the stack's services, sorted by name. */
  public static List<Service> services(Snapshot snapshot, String stack) {
    return snapshot
        .services()
        .in(Indexes.SERVICES_BY_STACK, stack)
        .sorted(Comparator.comparing(Service::name))
        .toList();
  }

  static List<ServiceSpec> specs(Snapshot snapshot, String stack) {
    return services(snapshot, stack).stream().map(Service::spec).toList();
  }

  /** Compares two lists of specs that are sorted by name, as {@link #isSame} does. */
  static boolean areSame(List<ServiceSpec> left, List<ServiceSpec> right) {
    return left.stream()
        .map(SpecDifferences::comparable)
        .toList()
        .equals(right.stream().map(SpecDifferences::comparable).toList());
  }

  /** Whether the specs differ only in registry credentials and forced restarts. */
  static boolean isSame(ServiceSpec left, ServiceSpec right) {
    return SpecDifferences.comparable(left).equals(SpecDifferences.comparable(right));
  }
}
