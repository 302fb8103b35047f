package dev.swarm.core.auth.permission;

import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.DeployPart;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Project;
import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.RolloutHistory;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceDeclaration;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DataKind;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.NetworkSpec;
import java.util.List;
import java.util.Optional;

/**
 * Judges what a deployer's request would write, so that the rules hold however the request came to
 * that result. A kind of change that is not listed here is denied.
 */
record ChangeRules(Scope scope) {
  void require(Change change) throws RejectedException {
    Snapshot state = scope.state();
    switch (change instanceof Change.Shorthand shorthand ? shorthand.expand() : change) {
      case Change.PutService(Service service) ->
          new ServiceRules(scope)
              .requirePut(state.services().find(service.id()).map(Service::spec), service.spec());
      case Change.RemoveService(ServiceId id) ->
          new ServiceRules(scope).requireRemovable(stored(state.services().find(id)).spec());
      case Change.PutMove move ->
          scope.requireOwn(
              Scope.SERVICE, stored(state.services().find(move.service())).spec().getAnnotations());
      // The end of a canary update removes the surplus tasks.
      case Change.AdvanceTask advance when advance.desired() == TaskState.REMOVE -> {
        ServiceId owner = stored(state.tasks().find(advance.id())).serviceId();
        scope.requireOwn(
            Scope.SERVICE, stored(state.services().find(owner)).spec().getAnnotations());
      }
      case Change.Put<?> put -> requirePut(put.object());
      case Change.Remove remove -> requireRemove(remove);
      case Change.SetDataVersion set ->
          requireData(set.kind() == DataKind.DATA_KIND_SECRET, set.id());
      case Change.PutStackRevision put -> scope.requireStack(put.revision().getStack());
      case Change.RemoveStackRevision(String stack, long number) -> {
        // Recording a revision also removes the revisions of stacks that no longer exist.
        if (!scope.ownership().ownsStack(stack) && hasServices(stack)) {
          scope.requireStack(stack);
        }
      }
      default -> throw unlisted();
    }
  }

  private boolean hasServices(String stack) {
    return scope.state().services().stream()
        .anyMatch(service -> StackLabel.of(service.spec().getAnnotations()).equals(stack));
  }

  private void requirePut(Object object) throws RejectedException {
    switch (object) {
      case Secret secret -> requirePut("secret", scope.state().secrets(), secret);
      case Config config -> requirePut("config", scope.state().configs(), config);
      case Network network -> {
        NetworkSpec spec = network.object().getSpec();
        scope.requireOwn(
            "network",
            scope.state().networks().find(network.id()).map(ChangeRules::annotations),
            spec.getAnnotations());
        scope.requireGranted("set", SpecRules.of(spec), "network " + network.name());
      }
      case ClusterVolume volume when volume.state().getPendingDelete() ->
          new VolumeDeletionRules(scope)
              .requireCluster(stored(ClusterVolumes.named(scope.state(), volume.name())));
      case ClusterVolume volume -> new ClusterVolumeRules(scope).requireCreatable(volume);
      case RolloutHistory history -> requireOwnService(history.id());
      case ProxyObject proxy when proxy.data().hasMaintenancePage() ->
          scope.requireStack(proxy.data().getMaintenancePage().getStack());
      case ProxyObject proxy when proxy.data().hasRouteChange() ->
          requireOwnService(proxy.data().getRouteChange().getServiceId());
      // A service's change, which is judged itself, says how the service leaves its volumes.
      case NodeVolume copy
          when scope
              .state()
              .table(StoredKinds.VOLUMES)
              .find(copy.id())
              .filter(
                  old -> old.withDepartures(copy.departures()).withMeta(copy.meta()).equals(copy))
              .isPresent() -> {}
      // The service is the request's, or is created with it.
      case ServiceDeclaration declaration -> {}
      case Deploy deploy -> scope.requireStack(deploy.id());
      case Project project -> scope.requireStack(project.id());
      case PushedImage image -> scope.requireStack(image.stack());
      default -> throw unlisted();
    }
  }

  private void requireOwnService(String id) throws RejectedException {
    scope.requireOwn(
        Scope.SERVICE,
        stored(scope.state().services().find(new ServiceId(id))).spec().getAnnotations());
  }

  private void requirePut(String kind, Table<String, ? extends Payload<?>> all, Payload<?> put)
      throws RejectedException {
    List<Annotations> versions = Scope.versions(all, put.name());
    if (versions.isEmpty()) {
      scope.requireOwn(kind, Optional.empty(), put.annotations());
    }
    for (Annotations version : versions) {
      scope.requireOwn(kind, Optional.of(version), put.annotations());
    }
    scope.requireGranted("set", SpecRules.of(put), kind + " " + put.name());
  }

  private void requireRemove(Change.Remove remove) throws RejectedException {
    Snapshot state = scope.state();
    Object kind = remove.kind();
    if (kind.equals(StoredKinds.SECRETS) || kind.equals(StoredKinds.CONFIGS)) {
      requireData(kind.equals(StoredKinds.SECRETS), remove.id());
    } else if (kind.equals(StoredKinds.NETWORKS)) {
      scope.requireOwn("network", annotations(stored(state.networks().find(remove.id()))));
    } else if (kind.equals(StoredKinds.VOLUME_OPERATIONS)) {
      // --move-volumes repeats a failed move.
      var _ =
          stored(
              state
                  .table(StoredKinds.VOLUME_OPERATIONS)
                  .find(remove.id())
                  .filter(VolumeOperation::isUnsuccessful));
    } else if (kind.equals(StoredKinds.DEPLOYS) || kind.equals(StoredKinds.PROJECTS)) {
      scope.requireStack(remove.id());
    } else if (kind.equals(StoredKinds.PROXY)) {
      new MaintenancePageRules(scope).requireRemove(remove.id());
    } else if (kind.equals(StoredKinds.PUSHED_IMAGES)) {
      scope.requireStack(stored(state.table(StoredKinds.PUSHED_IMAGES).find(remove.id())).stack());
    } else if (kind.equals(StoredKinds.DEPLOY_PARTS)) {
      Optional<DeployPart> part = state.table(StoredKinds.DEPLOY_PARTS).find(remove.id());
      if (part.isPresent()) {
        scope.requireStack(part.get().stack());
      }
    } else {
      throw unlisted();
    }
  }

  /** A version that is not stored yet is judged by the change that creates it. */
  private void requireData(boolean secret, String id) throws RejectedException {
    Payload<?> stored = secret ? scope.state().secrets().get(id) : scope.state().configs().get(id);
    if (stored != null) {
      scope.requireOwn(secret ? "secret" : "config", stored.annotations());
    }
  }

  private static Annotations annotations(Network network) {
    return network.object().getSpec().getAnnotations();
  }

  private <T> T stored(Optional<T> found) throws RejectedException {
    return found.orElseThrow(this::unlisted);
  }

  private RejectedException unlisted() {
    return scope.denial("make this change");
  }
}
