package dev.swarm.core.report.event;

import dev.swarm.core.auth.permission.ResponseFilter;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Service;
import dev.swarm.core.operation.deploy.DeployReport;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.HistoryEvent;
import dev.swarm.v1.ServiceProgress;
import docker.swarmkit.v1.Annotations;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Describes the changes of one request or plan, except those of tasks. */
final class ObjectEvents {
  private final List<Occurrence> found = new ArrayList<>();
  private final String user;

  private ObjectEvents(String user) {
    this.user = user;
  }

  /**
   * Returns the events in the order of cause and effect.
   *
   * @param caller empty if no user's request made the changes
   */
  static List<Occurrence> of(Delta delta, String caller) {
    if (delta.nodes().isEmpty() && delta.services().isEmpty() && delta.objects().isEmpty()) {
      return List.of();
    }

    // A controller takes a deploy's later steps for the user who started it.
    List<Delta.Changed<Deploy>> deploys = delta.of(StoredKinds.DEPLOYS);
    ObjectEvents events =
        new ObjectEvents(
            caller.isEmpty() && !deploys.isEmpty()
                ? deploys.getLast().latest().deployment().getUser().getName()
                : caller);
    deploys.forEach(events::deployStart);
    delta.nodes().forEach(node -> NodeEvents.describe(node, events::add));
    delta
        .networks()
        .forEach(network ->
            events.existence("network", network, one -> one.object().getSpec().getAnnotations()));
    // The proxy replaces its own secrets and configs all the time.
    if (!events.user.isEmpty()) {
      delta.secrets().forEach(secret -> events.existence("secret", secret, Payload::annotations));
      delta.configs().forEach(config -> events.existence("config", config, Payload::annotations));
    }
    for (Delta.Changed<Service> service : delta.services()) {
      ServiceEvents.describe(service, events::add);
      events.found.addAll(ServiceEvents.endedRuns(service));
    }
    deploys.forEach(events::deployEnd);
    delta.of(StoredKinds.BACKUPS).forEach(events::backup);
    return events.found;
  }

  private void add(HistoryEvent.Builder event) {
    found.add(Occurrence.of(event.setUser(user)));
  }

  private <T> void existence(String type, Delta.Changed<T> changed, Function<T, Annotations> name) {
    if (changed.before().isEmpty() || changed.after().isEmpty()) {
      String kind = type + (changed.before().isEmpty() ? "-created" : "-removed");
      add(Occurrence.event(kind, type, name.apply(changed.latest()), ""));
    }
  }

  private void deployStart(Delta.Changed<Deploy> changed) {
    Deployment deploy = changed.latest().deployment();
    if (!continues(changed)) {
      add(ofDeploy("started", deploy, DeployReport.isRollback(deploy) ? "rollback" : ""));
    }
  }

  private void deployEnd(Delta.Changed<Deploy> changed) {
    Deployment deploy = changed.latest().deployment();
    boolean hadEnded =
        continues(changed) && !DeployReport.isActive(changed.before().orElseThrow().deployment());
    if (!hadEnded && !DeployReport.isActive(deploy)) {
      add(ofDeploy(Occurrence.word(deploy.getState()), deploy, outcome(deploy)));
    }
  }

  private static boolean continues(Delta.Changed<Deploy> changed) {
    String id = changed.latest().deployment().getId();
    return changed.before().filter(old -> old.deployment().getId().equals(id)).isPresent();
  }

  private static HistoryEvent.Builder ofDeploy(String state, Deployment deploy, String message) {
    return Occurrence.event("deploy-" + state, "stack/" + deploy.getStack(), message)
        .setStack(deploy.getStack());
  }

  /** A deploy's warnings and errors can quote its specs, so the outcome has only names. */
  private static String outcome(Deployment deploy) {
    List<String> parts = new ArrayList<>();
    if (deploy.getCancelled()) {
      parts.add("cancelled");
    }
    for (ServiceProgress service : deploy.getFailuresList()) {
      parts.add(
          (service.getReplaced() ? "a later change replaced " : "failure in ") + service.getName());
    }
    for (DeployStep step : deploy.getDoneList()) {
      if (step.getAction() != DeployStep.Action.UNCHANGED) {
        parts.add(
            (Occurrence.word(step.getAction()).replace('-', ' ') + " " + step.getName()).strip());
      }
    }
    return parts.isEmpty() ? "no changes" : String.join(", ", parts);
  }

  private void backup(Delta.Changed<BackupObject> changed) {
    BackupOperation operation = changed.latest().data().getOperation();
    if (!hasEnded(operation)
        || changed.before().filter(old -> hasEnded(old.data().getOperation())).isPresent()) {
      return;
    }

    String subject =
        switch (operation.getKind()) {
          case RESTORE_VOLUME, RESTORE_SWARM -> "restore";
          case UPDATE -> "backup-update";
          case BACKUP, ENABLE, UNRECOGNIZED -> "backup";
        };
    String outcome = operation.getPhase() == BackupOperation.Phase.DONE ? "-succeeded" : "-failed";
    add(Occurrence.event(subject + outcome, "swarm", ResponseFilter.text(operation.getMessage())));
  }

  private static boolean hasEnded(BackupOperation operation) {
    return operation.getPhase() == BackupOperation.Phase.DONE
        || operation.getPhase() == BackupOperation.Phase.FAILED;
  }
}
