package dev.swarm.core.control.revision;

import dev.swarm.core.model.Payload;
import dev.swarm.core.model.spec.SpecDifferences;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.RevisionSummary;
import dev.swarm.v1.StackRevision;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Describes a stack's revisions for its history. */
final class RevisionSummaries {
  private RevisionSummaries() {}

  static List<RevisionSummary> of(Snapshot snapshot, String stack) {
    List<StackRevision> revisions = RevisionRecorder.revisions(snapshot, stack);
    List<RevisionSummary> summaries = new ArrayList<>();
    StackRevision before = StackRevision.getDefaultInstance();
    for (StackRevision revision : revisions) {
      RevisionSummary.Builder summary =
          RevisionSummary.newBuilder()
              .setNumber(revision.getNumber())
              .setCreatedAt(revision.getCreatedAt())
              .setCause(revision.getCause())
              .setStatus(revision.getStatus())
              .setInterruption(revision.getInterruption())
              .setRestored(revision.getRestored())
              .setUser(revision.getUser())
              .setDescription(description(revision, before))
              .setCurrent(
                  revision.getNumber() == revisions.getLast().getNumber()
                      && StackMembers.areSame(
                          revision.getServicesList(), StackMembers.specs(snapshot, stack)));
      revision.getServicesList().forEach(spec -> summary.addServices(service(snapshot, spec)));
      // The changes are unknown if the preceding revision is no longer stored.
      if (before.getNumber() == revision.getNumber() - 1) {
        addChanges(before, revision, summary);
      }

      summaries.add(summary.build());
      before = revision;
    }
    return summaries;
  }

  private static String description(StackRevision revision, StackRevision before) {
    return switch (revision.getCause()) {
      case DEPLOY -> "deploy";
      case ROLLBACK -> "rollback to " + revision.getRestored();
      case BASELINE, UNRECOGNIZED ->
          revision.getNumber() == 1
              ? "existing stack"
              : before.getStatus() == StackRevision.Status.FAILED
                      && revision.getStatus() != StackRevision.Status.FAILED
                  ? "state before a deploy"
                  : "changed outside a deploy";
    };
  }

  private static void addChanges(
      StackRevision before, StackRevision after, RevisionSummary.Builder summary) {
    Map<String, ServiceSpec> old = new TreeMap<>();
    before.getServicesList().forEach(spec -> old.put(spec.getAnnotations().getName(), spec));
    for (int i = 0; i < after.getServicesCount(); i++) {
      ServiceSpec spec = after.getServices(i);
      String name = spec.getAnnotations().getName();
      ServiceSpec earlier = old.remove(name);
      if (earlier == null) {
        summary.addChanges("added " + name);
      } else if (!StackMembers.isSame(earlier, spec)) {
        summary.addChanges("updated " + name);
        summary.getServicesBuilder(i).addAllDifferences(SpecDifferences.of(earlier, spec));
      }
    }
    old.keySet().forEach(name -> summary.addChanges("removed " + name));
  }

  private static RevisionSummary.Service service(Snapshot snapshot, ServiceSpec spec) {
    return RevisionSummary.Service.newBuilder()
        .setName(spec.getAnnotations().getName())
        .setImage(spec.getTask().getContainer().getImage())
        .addAllSecrets(versionNames(snapshot, PayloadType.SECRET, spec))
        .addAllConfigs(versionNames(snapshot, PayloadType.CONFIG, spec))
        .build();
  }

  private static List<String> versionNames(Snapshot snapshot, PayloadType type, ServiceSpec spec) {
    return type.references(spec.getTask()).stream()
        .map(each -> type.find(snapshot, each.id()).map(Payload::versionName).orElse(each.name()))
        .distinct()
        .toList();
  }
}
