package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.csi.Disks;
import dev.swarm.core.progress.ClusterVolumeProgress;
import dev.swarm.v1.Progress;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.CreateVolumeRequest;
import docker.swarmkit.v1.ListVolumesRequest;
import docker.swarmkit.v1.RemoveVolumeRequest;
import docker.swarmkit.v1.UpdateVolumeRequest;
import docker.swarmkit.v1.Volume;
import docker.swarmkit.v1.VolumeSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Creates, reads, updates and removes cluster volumes, which a CSI driver provides. A parameter
 * called {@code nameOrId} takes a volume's full ID or its exact name. A method that needs a volume
 * throws {@link NotFoundException} if the volume does not exist.
 *
 * {@snippet :
 * swarm.clusterVolumes().create(clusterVolume("pgdata", "disks").requiredBytes(20L << 30), ofMinutes(2));
 * swarm.services().create(container("db", "postgres:15").clusterVolume("pgdata", "/var/lib/postgresql/data"));
 * }
 */
@PublicApi
public final class ClusterVolumes {
  private final RetryingManagerConnection connection;

  ClusterVolumes(RetryingManagerConnection connection) {
    this.connection = connection;
  }

  /** Returns all cluster volumes, sorted by name. */
  public List<Volume> list() {
    return connection
        .call(control -> control.listVolumes(ListVolumesRequest.getDefaultInstance()))
        .getVolumesList();
  }

  /** Returns the volume with this ID or name, if any. */
  public Optional<Volume> find(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    List<Volume> all = list();
    for (Volume volume : all) {
      if (volume.getId().equals(nameOrId)) {
        return Optional.of(volume);
      }
    }
    return all.stream().filter(volume -> name(volume).equals(nameOrId)).findFirst();
  }

  /** Returns the volume with this ID or name. */
  public Volume get(String nameOrId) {
    return find(nameOrId)
        .orElseThrow(() -> new NotFoundException("volume " + nameOrId + " not found", null));
  }

  /** Creates a volume, as {@link #create(VolumeSpec, Duration)} does. */
  public Volume create(ClusterVolumeBuilder volume, Duration timeout) {
    Arguments.notNull("volume", volume);
    return create(volume.build(), timeout);
  }

  /**
   * Creates a volume, and waits until its driver has created it. After the driver's error or a
   * timeout, the leader keeps retrying until the volume is removed.
   *
   * @throws AlreadyExistsException if the name is in use
   * @throws InvalidRequestException if the spec is invalid, or no manager has the driver
   * @throws SwarmException with the driver's error
   * @throws WaitTimeoutException if the timeout expires
   */
  public Volume create(VolumeSpec spec, Duration timeout) {
    Arguments.notNull("spec", spec, "timeout", timeout);
    requireDiskNames(spec);
    Volume stored = store(spec);
    return await(stored, timeout, "create", now -> ClusterVolumeProgress.ofCreation(stored, now))
        .orElseThrow();
  }

  /** An older leader would ignore the disk's name, and create an empty disk. */
  void requireDiskNames(VolumeSpec spec) {
    if (!Disks.name(spec).equals(spec.getAnnotations().getName())) {
      connection.require(ClusterFeature.DATA_SAFETY, "name a cluster volume's disk");
    }
  }

  /** A retry after a lost response may find the volume that the first attempt has stored. */
  private Volume store(VolumeSpec spec) {
    String name = spec.getAnnotations().getName();
    boolean existed = find(name).isPresent();
    CreateVolumeRequest request = CreateVolumeRequest.newBuilder().setSpec(spec).build();
    AtomicBoolean maybeStored = new AtomicBoolean();
    try {
      return connection
          .call(control -> control.createVolume(request), () -> maybeStored.set(true))
          .getVolume();
    } catch (AlreadyExistsException e) {
      return find(name)
          .filter(found -> maybeStored.get() && !existed && found.getSpec().equals(spec))
          .orElseThrow(() -> e);
    }
  }

  /** Sets whether tasks may use a volume, and returns the stored volume. */
  public Volume setAvailability(String nameOrId, VolumeSpec.VolumeAvailability availability) {
    Arguments.notNull("nameOrId", nameOrId, "availability", availability);
    Volume initial = get(nameOrId);
    return new VersionedUpdate<Volume, VolumeSpec>(
            connection,
            "volume " + nameOrId,
            () -> get(initial.getId()),
            Volume::getSpec,
            Volume::getSpec)
        .run(
            initial,
            volume -> volume.getSpec().toBuilder().setAvailability(availability).build(),
            (control, current, spec) ->
                control
                    .updateVolume(
                        UpdateVolumeRequest.newBuilder()
                            .setVolumeId(current.getId())
                            .setVolumeVersion(current.getMeta().getVersion())
                            .setSpec(spec)
                            .build())
                    .getVolume());
  }

  /**
   * Removes a volume, and waits until its driver has deleted it with its data. After the driver's
   * error or a timeout, the leader keeps retrying.
   *
   * @throws InvalidRequestException if a task or a service mounts the volume, or its disk is in use
   *     outside the swarm
   * @throws SwarmException with the driver's error
   * @throws WaitTimeoutException if the timeout expires
   */
  public void remove(String nameOrId, Duration timeout) {
    Arguments.notNull("nameOrId", nameOrId, "timeout", timeout);
    Volume volume = get(nameOrId);
    remove(volume, false);
    var _ = await(volume, timeout, "delete", ClusterVolumeProgress::ofRemoval);
  }

  /**
   * Removes a volume from the swarm without calling its driver, so its data stays.
   *
   * @throws InvalidRequestException if a task uses the volume
   */
  public void forget(String nameOrId) {
    remove(get(nameOrId), true);
  }

  private void remove(Volume volume, boolean force) {
    RemoveVolumeRequest request =
        RemoveVolumeRequest.newBuilder().setVolumeId(volume.getId()).setForce(force).build();
    AtomicBoolean maybeRemoved = new AtomicBoolean();
    try {
      var _ =
          connection.call(control -> control.removeVolume(request), () -> maybeRemoved.set(true));
    } catch (NotFoundException e) {
      if (!maybeRemoved.get()) {
        throw e;
      }
    }
  }

  private Optional<Volume> await(
      Volume volume, Duration timeout, String verb, Function<Optional<Volume>, Progress> progress) {
    return ConditionPoller.await(
        connection,
        timeout,
        "the driver to %s volume %s".formatted(verb, name(volume)),
        poll -> new ClusterVolumes(poll).find(volume.getId()),
        progress,
        SwarmException::new);
  }

  private static String name(Volume volume) {
    return volume.getSpec().getAnnotations().getName();
  }
}
