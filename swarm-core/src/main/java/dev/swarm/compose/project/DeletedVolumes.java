package dev.swarm.compose.project;

import dev.swarm.compose.file.ComposeClusterVolumes;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.yaml.ComposeValues;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.core.control.service.RecordedVolumes;
import dev.swarm.core.data.volume.VolumeClaims;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.ProjectState;
import dev.swarm.v1.ProjectVolume;
import dev.swarm.v1.ProjectVolume.Kind;
import dev.swarm.v1.ProjectVolumeList;
import dev.swarm.v1.UpdateProjectRequest;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects, by name, the volumes that {@code down --volumes} deletes: the declared and the anonymous
 * ones. A local and a cluster volume can share a name.
 */
public record DeletedVolumes(Predicate<String> local, Predicate<String> cluster) {
  public static final DeletedVolumes NONE = new DeletedVolumes(_ -> false, _ -> false);

  /**
   * Selects the volumes that the Compose files declare, and the anonymous ones. The swarm's record
   * supplies the anonymous volumes of services that are already removed.
   */
  public static DeletedVolumes ofFiles(
      ComposeProject files, ProjectState recorded, List<ServiceSpec> deployed) {
    List<ProjectVolume> entries = new ArrayList<>(recorded.getVolumes().getEntriesList());
    entries.removeIf(volume -> volume.getKind() != Kind.ANONYMOUS);
    entries.addAll(anonymous(deployed));
    entries.addAll(declared(files));
    return of(entries);
  }

  /**
   * Selects the volumes from the swarm's record. The local files may be of another version or
   * project, so they can only protect a volume, and never add one.
   */
  public static DeletedVolumes ofRecord(
      ProjectState recorded, List<ServiceSpec> deployed, Optional<ComposeProject> files) {
    List<ProjectVolume> entries = new ArrayList<>(recorded.getVolumes().getEntriesList());
    entries.addAll(anonymous(deployed));
    files.map(DeletedVolumes::declared).orElse(List.of()).stream()
        .filter(volume -> volume.getKind() == Kind.KEPT)
        .forEach(entries::add);
    return of(entries);
  }

  public static DeletedVolumes anonymousOf(List<ServiceSpec> services) {
    return of(anonymous(services));
  }

  private static DeletedVolumes of(List<ProjectVolume> entries) {
    Predicate<String> kept = named(entries, Set.of(Kind.KEPT));
    return new DeletedVolumes(
            named(entries, Set.of(Kind.DECLARED, Kind.ANONYMOUS)),
            named(entries, Set.of(Kind.DECLARED_CLUSTER)))
        .filter(kept.negate());
  }

  private static Predicate<String> named(List<ProjectVolume> entries, Set<Kind> kinds) {
    return ofSources(
        entries.stream()
            .filter(volume -> kinds.contains(volume.getKind()))
            .map(ProjectVolume::getName));
  }

  private static Predicate<String> ofSources(Stream<String> sources) {
    Set<String> all = sources.collect(Collectors.toSet());
    return volume -> !Collections.disjoint(all, VolumeClaims.sourcesOf(volume));
  }

  public DeletedVolumes filter(Predicate<String> names) {
    return new DeletedVolumes(local.and(names), cluster.and(names));
  }

  /** Keeps only the volumes that a removed service mounts, and no remaining one. */
  public DeletedVolumes onlyOf(List<ServiceSpec> removed, List<ServiceSpec> remaining) {
    return filter(ofSources(mounts(removed).map(Mount::getSource)))
        .filter(ofSources(mounts(remaining).map(Mount::getSource)).negate());
  }

  public boolean has(String volume) {
    return local.test(volume) || cluster.test(volume);
  }

  /** Stores a deploy's volumes for {@link #ofRecord}, unless the record already has them. */
  static void record(
      ComposeProject files,
      List<ServiceSpec> services,
      LocalBinds binds,
      ProjectState recorded,
      ProjectCluster cluster)
      throws IOException {
    List<ProjectVolume> entries = new ArrayList<>(anonymous(services));
    entries.addAll(declared(files));
    binds.volumes().keySet().forEach(path -> entries.add(entry(binds.volumeName(path), Kind.KEPT)));
    List<ProjectVolume> next = RecordedVolumes.add(recorded.getVolumes(), entries).getEntriesList();
    if (recorded.hasVolumes()
        && Set.copyOf(next).equals(Set.copyOf(recorded.getVolumes().getEntriesList()))) {
      return;
    }
    cluster.updateProject(
        UpdateProjectRequest.newBuilder()
            .setStack(files.name().orElseThrow())
            .setVolumes(ProjectVolumeList.newBuilder().addAllEntries(entries))
            .build());
  }

  /**
   * Returns the declared volumes, including those of inactive profiles. The external ones come
   * last, so that a volume is kept if another key declares the same name.
   */
  private static List<ProjectVolume> declared(ComposeProject files) {
    StackNamespace stack = StackNamespace.named(files.name().orElseThrow());
    Mapping volumes = files.whole().child("volumes");
    List<ProjectVolume> entries = new ArrayList<>();
    for (String key : volumes.names()) {
      String name = ComposeValues.name(stack, key, volumes.child(key));
      if (volumes.child(key).on("external")) {
        entries.addLast(entry(name, Kind.KEPT));
      } else if (new ComposeClusterVolumes(files.whole()).declares(stack, name)) {
        entries.addFirst(entry(name, Kind.DECLARED_CLUSTER));
      } else {
        entries.addFirst(entry(name, Kind.DECLARED));
      }
    }
    return entries;
  }

  private static List<ProjectVolume> anonymous(List<ServiceSpec> services) {
    return mounts(services)
        .filter(ProjectLabels::isAnonymous)
        .map(mount -> entry(mount.getSource(), Kind.ANONYMOUS))
        .toList();
  }

  private static Stream<Mount> mounts(List<ServiceSpec> services) {
    return services.stream()
        .flatMap(service -> service.getTask().getContainer().getMountsList().stream());
  }

  private static ProjectVolume entry(String name, Kind kind) {
    return ProjectVolume.newBuilder().setName(name).setKind(kind).build();
  }
}
