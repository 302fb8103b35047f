package dev.swarm.core.control.service;

import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.MultipleWriters;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.model.spec.VolumeKind;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.TableIndex;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.Deployment;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Refuses a stack's new service that runs the same container as a single writer, on the same data.
 * That happens if a service is renamed, and the deploy does not prune the old one.
 */
final class RenamedWriterAdmission {
  private static final TableIndex<Service, MountSource> MOUNTERS =
      TableIndex.byEach(service -> sources(service.spec()));

  /** The source of a mount, within one stack. */
  private record MountSource(String stack, String source) {}

  private RenamedWriterAdmission() {}

  static Optional<Rejection> check(SpecChange change) {
    ServiceSpec spec = change.spec();
    String stack = StackLabel.of(spec.getAnnotations());
    if (change.old().isPresent()
        || !change.origin().isRequested()
        || stack.isEmpty()
        || spec.getReplicated().getReplicas() == 0
        || Storage.of(spec.getTask()) == Storage.NONE
        || isPending(change.state(), stack, spec.getAnnotations().getName())
        || MultipleWriters.areAllowed(spec.getAnnotations())) {
      return Checks.OK;
    }
    Snapshot state = change.state();
    return sources(spec).stream()
        .flatMap(source -> state.services().in(MOUNTERS, source))
        .filter(other ->
            isSameProgram(other.spec().getTask().getContainer(), spec.getTask().getContainer()))
        .filter(other -> other.mode().equals(new ServiceMode.Replicated(1)))
        .filter(other -> SoleWriters.forbidsOverlap(state, other, other.spec().getTask()))
        .filter(other -> runsWithinReach(change, other))
        .sorted(Comparator.comparing(Service::name))
        .flatMap(other -> commonData(other.spec(), spec).map(mount -> refusal(spec, other, mount)))
        .findFirst();
  }

  private static List<MountSource> sources(ServiceSpec spec) {
    String stack = StackLabel.of(spec.getAnnotations());
    return spec.getTask().getContainer().getMountsList().stream()
        .map(mount -> new MountSource(stack, mount.getSource()))
        .toList();
  }

  /**
   * Whether a running deploy has yet to create the service. Its dry run has passed this check, and
   * its other services may have started since.
   */
  private static boolean isPending(Snapshot state, String stack, String service) {
    return state
        .table(StoredKinds.DEPLOYS)
        .find(stack)
        .filter(deploy -> deploy.deployment().getState() == Deployment.State.RUNNING)
        .stream()
        .flatMap(deploy -> deploy.deployment().getPendingList().stream())
        .anyMatch(
            step -> step.getKind() == DeployStep.Kind.SERVICE && step.getName().equals(service));
  }

  private static boolean isSameProgram(ContainerSpec one, ContainerSpec other) {
    return ImageReference.parse(one.getImage())
            .withoutDigest()
            .equals(ImageReference.parse(other.getImage()).withoutDigest())
        && one.getCommandList().equals(other.getCommandList())
        && one.getArgsList().equals(other.getArgsList())
        && Set.copyOf(one.getEnvList()).equals(Set.copyOf(other.getEnvList()));
  }

  /** Constraints can give two such services separate disks. */
  private static boolean runsWithinReach(SpecChange change, Service other) {
    Snapshot state = change.state();
    Service added = change.trialService();
    return state.tasksOf(other.id()).runnable().keys().stream()
        .flatMap(slot -> state.tasksIn(other.id(), slot).stream())
        .filter(task -> task.attempt().hasRun())
        .flatMap(task -> state.nodes().find(task.node()).stream())
        .anyMatch(node -> VolumeUsers.admits(added, node));
  }

  private static Stream<Mount> commonData(ServiceSpec old, ServiceSpec added) {
    List<Mount> others = old.getTask().getContainer().getMountsList();
    return added.getTask().getContainer().getMountsList().stream()
        .filter(mount -> isExclusiveData(added, mount))
        .filter(mount ->
            others.stream()
                .anyMatch(other ->
                    !other.getReadonly()
                        && other.getSource().equals(mount.getSource())
                        && other.getTarget().equals(mount.getTarget())));
  }

  /** A cluster volume's access mode limits its writers. */
  private static boolean isExclusiveData(ServiceSpec spec, Mount mount) {
    if (Storage.of(mount) == Storage.NONE || mount.getSource().contains("{{")) {
      return false;
    }
    return mount.getType() == Mount.Type.BIND
        ? HostData.writtenPaths(spec.getTask()).contains(HostPathMount.normalize(mount.getSource()))
        : mount.getType() == Mount.Type.VOLUME
            && !mount.getVolumeOptions().containsLabels(VolumeKind.LABEL);
  }

  private static Rejection refusal(ServiceSpec added, Service other, Mount mount) {
    return Refuse.precondition(
        "cannot create service %s: service %s runs the same program on %s, and two writers corrupt a database. If you have renamed the service, remove the old one first, or deploy with --prune (for a project, --remove-orphans). If the application supports several writers, set the service label %s=true"
            .formatted(
                added.getAnnotations().getName(),
                other.name(),
                MountWarnings.name(mount),
                MultipleWriters.LABEL));
  }
}
