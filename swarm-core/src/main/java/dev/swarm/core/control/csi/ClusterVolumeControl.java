package dev.swarm.core.control.csi;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.ListFilters;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.data.csi.Disks;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.spec.PluginName;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Drill;
import dev.swarm.core.store.OrchestrationPause;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.TableIndex;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.ClusterVolumeState;
import dev.swarm.v1.ClusterVolumeState.Attachment;
import docker.swarmkit.v1.CreateVolumeRequest;
import docker.swarmkit.v1.CreateVolumeResponse;
import docker.swarmkit.v1.GetVolumeRequest;
import docker.swarmkit.v1.GetVolumeResponse;
import docker.swarmkit.v1.ListVolumesRequest;
import docker.swarmkit.v1.ListVolumesResponse;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.RemoveVolumeRequest;
import docker.swarmkit.v1.RemoveVolumeResponse;
import docker.swarmkit.v1.UpdateVolumeRequest;
import docker.swarmkit.v1.UpdateVolumeResponse;
import docker.swarmkit.v1.Volume;
import docker.swarmkit.v1.VolumePublishStatus;
import docker.swarmkit.v1.VolumeSecret;
import docker.swarmkit.v1.VolumeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Handles requests to create, read, update and remove cluster volumes. */
public final class ClusterVolumeControl {
  private static final TableIndex<Service, Boolean> WITH_CLUSTER_MOUNTS =
      TableIndex.where(service -> clusterMounts(service).findAny().isPresent());

  private ClusterVolumeControl() {}

  /** Stores a volume. The driver creates it afterwards. */
  public static Decision<CreateVolumeResponse> create(CreateVolumeRequest request) {
    VolumeSpec asked = request.getSpec();
    return Refuse.unless(
        ClusterVolumeSpecValidator.check(asked),
        () ->
            (draft, context) -> {
              Optional<Rejection> wrong = admit(draft, asked);
              if (wrong.isPresent()) {
                return Verdict.reject(wrong.get());
              }
              VolumeSpec.Builder spec = withSecretNames(draft, asked).toBuilder();
              if (!draft.has(ClusterFeature.DATA_SAFETY)) {
                spec.clearDiskName();
              }
              return stored(
                  ClusterVolumeState.newBuilder().setId(context.ids().next()).setSpec(spec),
                  made -> CreateVolumeResponse.newBuilder().setVolume(made).build());
            });
  }

  /**
   * Whether {@link #create} should wait for a manager to report the spec's plugin. An invalid spec
   * has nothing to wait for.
   */
  public static boolean awaitsPlugin(Snapshot state, VolumeSpec spec) {
    return ClusterVolumes.controllers(state, spec).isEmpty()
        && ClusterVolumeSpecValidator.check(spec).isEmpty();
  }

  private static Optional<Rejection> admit(Snapshot state, VolumeSpec spec) {
    String name = spec.getAnnotations().getName();
    if (state.holdsStill()) {
      return refuseWhilePaused(state, "create a cluster volume");
    }
    Optional<ClusterVolume> taken =
        ClusterVolumes.all(state).filter(old -> old.name().equalsIgnoreCase(name)).findFirst();
    if (taken.isPresent()) {
      return Optional.of(
          Refuse.exists(
              "name conflicts with an existing object: cluster volume %s %s"
                  .formatted(
                      name,
                      taken.get().state().getPendingDelete()
                          ? "is still being removed"
                          : "already exists")));
    }
    return Checks.refuseIf(
            ClusterVolumes.controllers(state, spec).isEmpty(),
            "no connected manager has the CSI plugin %s: install and enable it on the managers, and on the nodes that will mount the volume"
                .formatted(spec.getDriver().getName()))
        .or(() -> admitDisk(state, spec))
        .or(() -> Checks.each(spec.getSecretsList(), secret -> admit(state, secret)));
  }

  /** Two volumes with one disk would admit two writers, and delete each other's data. */
  private static Optional<Rejection> admitDisk(Snapshot state, VolumeSpec spec) {
    String disk = Disks.name(spec);
    if (!state.has(ClusterFeature.DATA_SAFETY) && !disk.equals(spec.getAnnotations().getName())) {
      return Optional.of(
          Refuse.precondition(ClusterFeature.DATA_SAFETY.refusal("name a cluster volume's disk")));
    }
    return Disks.holder(state, spec)
        .map(holder ->
            Refuse.precondition(
                "disk %s already belongs to cluster volume %s: mount that volume instead"
                    .formatted(disk, holder.name())));
  }

  /** The leader calls no driver while orchestration is paused. */
  private static Optional<Rejection> refuseWhilePaused(Snapshot state, String operation) {
    return OrchestrationPause.of(state).map(pause -> Refuse.precondition(pause.refusal(operation)));
  }

  private static Optional<Rejection> admit(Snapshot state, VolumeSecret reference) {
    Optional<Secret> secret = secret(state, reference.getSecret());
    return Checks.refuseIf(secret.isEmpty(), "secret not found: " + reference.getSecret())
        .or(() ->
            Checks.refuseIf(
                secret.orElseThrow().data().isEmpty() || !secret.orElseThrow().data().isValidUtf8(),
                "secret %s must have stored text as its value, to be passed to a volume's driver"
                    .formatted(reference.getSecret())));
  }

  private static Optional<Secret> secret(Snapshot state, String nameOrId) {
    return state
        .secrets()
        .find(nameOrId)
        .or(() -> ClusterVolumes.secret(state, nameOrId))
        .filter(secret -> !secret.object().getInternal());
  }

  private static VolumeSpec withSecretNames(Snapshot state, VolumeSpec spec) {
    VolumeSpec.Builder named = spec.toBuilder();
    for (VolumeSecret.Builder reference : named.getSecretsBuilderList()) {
      secret(state, reference.getSecret())
          .ifPresent(secret -> reference.setSecret(secret.originalName()));
    }
    return named.build();
  }

  /** Changes a volume's labels and availability. */
  public static Decision<UpdateVolumeResponse> update(UpdateVolumeRequest request) {
    return (draft, context) -> {
      ClusterVolume old = find(draft, request.getVolumeId()).orElse(null);
      if (old == null) {
        return Verdict.reject(Refuse.notFound("volume", request.getVolumeId()));
      }
      VolumeSpec spec = withSecretNames(draft, request.getSpec());
      Optional<Rejection> wrong =
          ClusterVolumeSpecValidator.check(spec)
              .or(() ->
                  Checks.refuseIf(
                      !fixedPart(spec).equals(fixedPart(old.spec())),
                      "only the labels and the availability of a cluster volume can be"
                          + " updated"))
              .or(() ->
                  request.getVolumeVersion().getIndex() == old.meta().version()
                      ? Checks.OK
                      : Optional.of(Rejection.stale()));
      return wrong.isPresent()
          ? Verdict.reject(wrong.get())
          : stored(
              old.state().toBuilder().setSpec(spec),
              made -> UpdateVolumeResponse.newBuilder().setVolume(made).build());
    };
  }

  private static VolumeSpec fixedPart(VolumeSpec spec) {
    VolumeSpec.Builder fixed = spec.toBuilder().clearAvailability();
    fixed.getAnnotationsBuilder().clearLabels();
    return fixed.build();
  }

  /**
   * Marks a volume for deletion by its driver. With {@code force}, and in a drill, whose disks
   * belong to the original swarm, only forgets the volume.
   */
  public static Decision<RemoveVolumeResponse> remove(RemoveVolumeRequest request) {
    return (draft, context) -> {
      ClusterVolume volume = find(draft, request.getVolumeId()).orElse(null);
      if (volume == null) {
        return Verdict.reject(Refuse.notFound("volume", request.getVolumeId()));
      }
      if (draft.holdsStill() && !request.getForce()) {
        return Verdict.reject(refuseWhilePaused(draft, "delete a cluster volume").orElseThrow());
      }
      Optional<String> user =
          volume.state().getUsesList().stream()
              .flatMap(use -> ClusterVolumes.liveTask(draft, use).stream())
              .map(task -> "a task of service " + task.template().service().getName())
              .findFirst()
              .or(() -> request.getForce() ? Optional.empty() : mounter(draft, volume));
      if (user.isPresent()) {
        return Verdict.reject(
            Refuse.precondition(
                "volume is still in use: %s mounts cluster volume %s"
                    .formatted(user.get(), volume.name())));
      }
      boolean forgets = request.getForce() || Drill.isOn(draft);
      if (!forgets && volume.state().getInUseElsewhere()) {
        return Verdict.reject(
            Refuse.precondition(
                "cannot remove cluster volume %s: %s"
                    .formatted(volume.name(), Disks.inUseElsewhere(volume.name()))));
      }
      Change change =
          forgets
              ? ClusterVolumes.remove(volume)
              : ClusterVolumes.put(volume.state().toBuilder().setPendingDelete(true));
      return Verdict.accept(List.of(change), _ -> RemoveVolumeResponse.getDefaultInstance());
    };
  }

  /** A service that is stopped or between two tasks still needs its data, unless it was drained. */
  private static Optional<String> mounter(Snapshot state, ClusterVolume volume) {
    if (!volume.state().hasInfo()
        || volume.spec().getAvailability() == VolumeSpec.VolumeAvailability.DRAIN) {
      return Optional.empty();
    }
    return mounters(state, withClusterMounts(state), volume).stream()
        .findFirst()
        .map(name -> "service " + name);
  }

  private static List<Service> withClusterMounts(Snapshot state) {
    return state.services().in(WITH_CLUSTER_MOUNTS, true).toList();
  }

  private static Stream<Mount> clusterMounts(Service service) {
    return service.spec().getTask().getContainer().getMountsList().stream()
        .filter(mount -> mount.getType() == Mount.Type.CLUSTER);
  }

  /** Returns the sorted names of those services that mount the volume. */
  private static List<String> mounters(
      Snapshot state, List<Service> services, ClusterVolume volume) {
    return services.stream()
        .filter(service -> mounts(state, service, volume))
        .map(Service::name)
        .sorted()
        .toList();
  }

  private static boolean mounts(Snapshot state, Service service, ClusterVolume volume) {
    boolean owns =
        volume.state().getOwnersList().stream()
            .anyMatch(owner ->
                owner.getService().equals(service.name())
                    && owner.getReplica() <= Math.max(1, service.mode().slots()));
    List<Slot> slots =
        new ArrayList<>(state.tasksOf(service.id()).runnable().keys().stream().toList());
    slots.add(new Slot.Replica(1));
    return clusterMounts(service)
        .flatMap(mount ->
            slots.stream().map(slot -> VolumeNames.of(mount, service.template(), slot, null)))
        .anyMatch(source ->
            source.equals(volume.name())
                || (owns && source.equals(ClusterVolumes.GROUP + volume.spec().getGroup())));
  }

  public static Verdict<GetVolumeResponse> get(Snapshot state, GetVolumeRequest request) {
    return find(state, request.getVolumeId())
        .map(found -> GetVolumeResponse.newBuilder().setVolume(shown(found)).build())
        .map(response -> Verdict.accept(List.of(), _ -> response))
        .orElseGet(() -> Verdict.reject(Refuse.notFound("volume", request.getVolumeId())));
  }

  /** Lists the matching volumes, sorted by name. */
  public static ListVolumesResponse list(Snapshot state, ListVolumesRequest request) {
    ListVolumesRequest.Filters filters = request.getFilters();
    List<String> drivers = filters.getDriversList().stream().map(PluginName::normalize).toList();
    List<Service> services = withClusterMounts(state);
    ListVolumesResponse.Builder response = ListVolumesResponse.newBuilder();
    ClusterVolumes.all(state)
        .filter(volume -> ListFilters.in(filters.getGroupsList(), volume.spec().getGroup()))
        .filter(volume ->
            ListFilters.in(drivers, PluginName.normalize(volume.spec().getDriver().getName())))
        .filter(volume ->
            ListFilters.all(
                filters.getNamesList(),
                filters.getNamePrefixesList(),
                filters.getIdPrefixesList(),
                filters.getLabelsMap(),
                volume.state().getId(),
                volume.spec().getAnnotations()))
        .forEach(volume ->
            response.addVolumes(
                shown(volume).toBuilder().addAllServices(mounters(state, services, volume))));
    return response.build();
  }

  private static Optional<ClusterVolume> find(Snapshot state, String id) {
    return state.table(StoredKinds.CLUSTER_VOLUMES).stream()
        .filter(volume -> volume.state().getId().equals(id))
        .findFirst();
  }

  private static <R> Verdict<R> stored(
      ClusterVolumeState.Builder volume, Function<Volume, R> reply) {
    ClusterVolume made = new ClusterVolume(Meta.NONE, volume.build());
    return Verdict.accept(
        List.of(ClusterVolumes.put(volume)),
        after -> reply.apply(shown(find(after, made.state().getId()).orElse(made))));
  }

  private static Volume shown(ClusterVolume volume) {
    ClusterVolumeState state = volume.state();
    Volume.Builder shown =
        Volume.newBuilder()
            .setId(state.getId())
            .setMeta(ToWire.meta(volume.meta()))
            .setSpec(state.getSpec())
            .setPendingDelete(state.getPendingDelete())
            .setInUseElsewhere(state.getInUseElsewhere())
            .setError(state.getError());
    if (state.hasInfo()) {
      shown.setVolumeInfo(state.getInfo());
    }
    // A lost node may never unmount the volume, but it no longer has it.
    state.getAttachmentsList().stream()
        .filter(attachment -> !attachment.getDetached() || !attachment.getError().isEmpty())
        .forEach(attachment ->
            shown
                .addPublishStatusBuilder()
                .setNodeId(attachment.getNodeId())
                .setState(shown(attachment))
                .putAllPublishContext(attachment.getPublishContextMap())
                .setMessage(attachment.getError()));
    return shown.build();
  }

  private static VolumePublishStatus.State shown(Attachment attachment) {
    return switch (attachment.getPhase()) {
      case ATTACHING -> VolumePublishStatus.State.PENDING_PUBLISH;
      case ATTACHED -> VolumePublishStatus.State.PUBLISHED;
      case LEAVING, UNRECOGNIZED ->
          !attachment.getDetached() && (attachment.getReleased() || attachment.getForced())
              ? VolumePublishStatus.State.PENDING_UNPUBLISH
              : VolumePublishStatus.State.PENDING_NODE_UNPUBLISH;
    };
  }
}
