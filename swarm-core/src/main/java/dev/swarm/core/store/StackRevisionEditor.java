package dev.swarm.core.store;

import dev.swarm.v1.StackRevision;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Applies a batch of changes to the stacks' revisions. */
final class StackRevisionEditor {
  private final Table.Builder<String, List<StackRevision>> byStack;

  StackRevisionEditor(Table<String, List<StackRevision>> base) {
    byStack = base.edit();
  }

  void put(StackRevision revision) {
    List<StackRevision> revisions = without(revision.getStack(), revision.getNumber());
    revisions.add(revisions.isEmpty() ? revision : sharingSpecs(revision, revisions.getLast()));
    revisions.sort(Comparator.comparingLong(StackRevision::getNumber));
    byStack.put(revision.getStack(), List.copyOf(revisions));
  }

  void remove(String stack, long number) {
    List<StackRevision> revisions = without(stack, number);
    byStack.compute(stack, key -> revisions.isEmpty() ? null : List.copyOf(revisions));
  }

  Table<String, List<StackRevision>> build() {
    return byStack.build();
  }

  private List<StackRevision> without(String stack, long number) {
    List<StackRevision> stored = byStack.get(stack);
    List<StackRevision> revisions = new ArrayList<>(stored == null ? List.of() : stored);
    revisions.removeIf(revision -> revision.getNumber() == number);
    return revisions;
  }

  /** Most deploys change few services, so sharing the equal specs saves most of the memory. */
  private static StackRevision sharingSpecs(StackRevision revision, StackRevision neighbor) {
    Map<ServiceSpec, ServiceSpec> known = new HashMap<>();
    neighbor.getServicesList().forEach(spec -> known.put(spec, spec));
    StackRevision.Builder shared = revision.toBuilder().clearServices();
    revision.getServicesList().forEach(spec -> shared.addServices(known.getOrDefault(spec, spec)));
    return shared.build();
  }
}
