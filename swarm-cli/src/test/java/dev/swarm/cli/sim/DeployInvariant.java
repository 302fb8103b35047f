package dev.swarm.cli.sim;

import dev.swarm.core.control.revision.StackMembers;
import dev.swarm.core.deploy.DeployReport;
import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.Service;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.ServiceSpec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Checks what the deploys of {@link DeployWorkload} do to their stacks' services. */
final class DeployInvariant implements InvariantChecker.Invariant {
  static final String ENDLESS = "a deploy has not ended";
  static final String LEFTOVER = "parts of a deploy are left";
  static final String STALE_WRITE = "was written by a deploy that is over";
  static final String WRONG_RESULT = "succeeded, but its services differ from the request";
  static final String WRONG_ROLLBACK = "was rolled back, but its services differ from those before";

  private final Simulation simulation;
  private final DeployWorkload workload;
  private final Set<String> started = new HashSet<>();

  /** The specs before each deploy, if no other deploy of its stack began in the same Raft entry. */
  private final Map<String, List<ServiceSpec>> baselines = new HashMap<>();

  DeployInvariant(Simulation simulation, DeployWorkload workload) {
    this.simulation = simulation;
    this.workload = workload;
  }

  /** Describes the work that deploys have left unfinished, or returns an empty string. */
  static String missing(Snapshot now) {
    if (now.table(StoredKinds.DEPLOYS).stream()
        .map(Deploy::deployment)
        .anyMatch(DeployReport::isActive)) {
      return ENDLESS;
    }
    return now.table(StoredKinds.DEPLOY_PARTS).isEmpty() ? "" : LEFTOVER;
  }

  @Override
  public void check(Snapshot before, Snapshot after) {
    for (Deploy stored : after.table(StoredKinds.DEPLOYS).values()) {
      Deployment old =
          before
              .table(StoredKinds.DEPLOYS)
              .find(stored.id())
              .map(Deploy::deployment)
              .orElse(Deployment.getDefaultInstance());
      check(before, old, after, stored.deployment());
    }
  }

  private void check(Snapshot before, Deployment old, Snapshot after, Deployment deploy) {
    List<String> begun =
        Stream.concat(
                Stream.of(deploy.getId()),
                deploy.getEarlierList().stream().map(Deployment.Outcome::getId))
            .takeWhile(id -> !id.equals(old.getId()))
            .toList();
    begun.forEach(id -> require(started.add(id), "deploy " + id + " was applied twice"));
    if (begun.size() == 1) {
      baselines.put(deploy.getId(), specs(before, deploy));
    }
    if (hasRestored(deploy) && (!begun.isEmpty() || !hasRestored(old))) {
      List<ServiceSpec> specs = specs(after, deploy);
      require(
          specs.equals(baselines.getOrDefault(deploy.getId(), specs)),
          "deploy " + deploy.getId() + " " + WRONG_ROLLBACK);
      return;
    }
    Set<String> writers = new HashSet<>(begun);
    if (begun.isEmpty() && old.getState() == State.RUNNING) {
      writers.add(old.getId());
    }
    checkWriters(before, after, deploy.getStack(), writers);
    if (deploy.getState() == State.SUCCEEDED && !deploy.equals(old)) {
      require(
          matches(after, workload.request(deploy.getId())),
          "deploy " + deploy.getId() + " " + WRONG_RESULT);
    }
  }

  private void checkWriters(Snapshot before, Snapshot after, String stack, Set<String> writers) {
    for (Service service : StackMembers.services(after, stack)) {
      boolean kept =
          before
              .services()
              .find(service.id())
              .filter(old -> writer(old).equals(writer(service)))
              .isPresent();
      boolean automatic = service.updateStatus().filter(ServiceConvergence::isRollback).isPresent();
      require(
          kept || automatic || writers.contains(writer(service)),
          "service " + service.name() + " " + STALE_WRITE);
    }
    for (Service service : StackMembers.services(before, stack)) {
      require(
          after.services().contains(service.id())
              || writers.stream().map(workload::request).anyMatch(DeployRequest::getPrune),
          "the removal of service " + service.name() + " " + STALE_WRITE);
    }
  }

  private static boolean matches(Snapshot state, DeployRequest request) {
    List<StackService> wanted = request.getSpec().getServicesList();
    return (!request.getPrune()
            || StackMembers.services(state, request.getStack()).size() == wanted.size())
        && wanted.stream()
            .map(StackService::getSpec)
            .allMatch(
                spec ->
                    state
                        .serviceNamed(spec.getAnnotations().getName())
                        .filter(service -> writer(service).equals(request.getId()))
                        .filter(service -> settings(service.spec()).equals(settings(spec)))
                        .isPresent());
  }

  /** A deploy adds labels, and keeps the stored form of an empty endpoint. */
  private static ServiceSpec settings(ServiceSpec spec) {
    return spec.toBuilder().clearAnnotations().setEndpoint(spec.getEndpoint()).build();
  }

  private static boolean hasRestored(Deployment deploy) {
    return deploy.getDoneList().stream()
        .anyMatch(step -> step.getKind() == DeployStep.Kind.RESTORE);
  }

  private static String writer(Service service) {
    return service.spec().getAnnotations().getLabelsOrDefault(DeployWorkload.LABEL, "");
  }

  private static List<ServiceSpec> specs(Snapshot state, Deployment deploy) {
    return StackMembers.services(state, deploy.getStack()).stream().map(Service::spec).toList();
  }

  private void require(boolean condition, String violation) {
    if (!condition) {
      simulation.reportViolation(violation);
    }
  }
}
