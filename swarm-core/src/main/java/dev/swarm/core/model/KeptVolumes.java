package dev.swarm.core.model;

import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.KeptMounts;
import dev.swarm.v1.AnonymousVolume;
import dev.swarm.v1.KeptVolumeSet;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.stream.Stream;

/** The anonymous volumes that a service's single replica has written. */
public record KeptVolumes(Meta meta, KeptVolumeSet state) {
  /** Returns the service's ID. */
  public String id() {
    return state.getServiceId();
  }

  public KeptVolumes withMeta(Meta changed) {
    return new KeptVolumes(changed, state);
  }

  /** Returns the replica that mounts the volumes. */
  public Slot slot() {
    return new Slot.Replica(state.getReplica());
  }

  /** Returns the names of all volumes, including those that no task mounts any more. */
  public List<String> names() {
    return Stream.concat(
            state.getVolumesList().stream().map(AnonymousVolume::getName),
            state.getFormerList().stream())
        .toList();
  }

  /** Returns the service with the volumes' mounts in its template. */
  public Service mountedIn(Service service) {
    return service.withTemplate(template(service, slot()));
  }

  /** Returns the template of a replica of one version of the service. */
  public TaskTemplate template(Service version, Slot replica) {
    TaskSpec spec = KeptMounts.remove(version.template().spec());
    if (replica.equals(slot()) && AnonymousVolumePolicy.appliesTo(version.spec())) {
      spec = KeptMounts.add(spec, state.getVolumesList(), state.getReplica());
    }
    return version.template().withSpec(spec);
  }

  /** Returns the template of an existing task, with the volumes that its container created. */
  public TaskTemplate templateOfWriter(Task task) {
    List<AnonymousVolume> own =
        state.getVolumesList().stream()
            .filter(volume -> volume.getTaskId().equals(task.id().value()))
            .toList();
    TaskTemplate template = task.template();
    return template.withSpec(KeptMounts.add(template.spec(), own, state.getReplica()));
  }
}
