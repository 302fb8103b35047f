package dev.swarm.core.operation.deploy;

import dev.swarm.v1.DataKind;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.DeployStep.Action;
import dev.swarm.v1.DeployStep.Kind;
import dev.swarm.v1.PrunedVersion;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.ServiceOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Creates the steps of a deploy, and describes other requests' results as steps that are done. */
public final class DeploySteps {
  private DeploySteps() {}

  static DeployStep of(Kind kind, String name) {
    return DeployStep.newBuilder().setKind(kind).setName(name).build();
  }

  public static List<DeployStep> ofServices(List<ServiceOutcome> outcomes) {
    return outcomes.stream()
        .map(outcome ->
            DeployStep.newBuilder()
                .setKind(
                    outcome.getAction() == ServiceOutcome.Action.REMOVED
                        ? Kind.PRUNE
                        : Kind.SERVICE)
                .setName(outcome.getService().getSpec().getAnnotations().getName())
                .setId(outcome.getService().getId())
                .setAction(Action.valueOf(outcome.getAction().name()))
                .setSpecVersion(outcome.getService().getSpecVersion().getIndex())
                .setSince(outcome.getBefore().getMeta().getVersion().getIndex())
                .build())
        .toList();
  }

  public static List<DeployStep> ofPruned(List<PrunedVersion> versions) {
    return versions.stream()
        .map(version ->
            DeployStep.newBuilder()
                .setKind(version.getKind() == DataKind.DATA_KIND_SECRET ? Kind.SECRET : Kind.CONFIG)
                .setName(version.getName())
                .setAction(Action.REMOVED)
                .build())
        .toList();
  }

  static List<DeployStep> ofRollback(RollBackStackResponse rollback) {
    List<DeployStep> steps = new ArrayList<>();
    steps.add(
        DeployStep.newBuilder().setKind(Kind.RESTORE).setVersion(rollback.getRestored()).build());
    steps.addAll(ofServices(rollback.getServicesList()));
    steps.addAll(ofPruned(rollback.getPrunedList()));
    return steps;
  }

  /** Returns the kind of object that a step changes, such as {@code service}. */
  public static String noun(DeployStep step) {
    return switch (step.getKind()) {
      case NETWORK, SECRET, CONFIG, VOLUME -> step.getKind().name().toLowerCase(Locale.ROOT);
      case SERVICE, PRUNE, RELEASE_PORTS, WAIT -> "service";
      case CONVERGE, BASELINE, RECORD, RESTORE, UNRECOGNIZED -> "stack";
    };
  }
}
