package dev.swarm.core.data.volume;

import dev.swarm.core.model.Project;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.User;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.ProjectVolume;
import docker.swarmkit.v1.Mount;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the stacks whose data a local volume may hold. A volume has no stored owner, and one
 * stack's name can begin with another's, as with {@code shop} and {@code shop_eu}.
 */
public final class VolumeClaims {
  private static final String SLOT = "-{{.Task.Slot}}";

  /** In a job's first task, the slot's template gives the node's ID. */
  private static final Pattern REPLICA = Pattern.compile("-([0-9]+|[0-9a-z]{25})\\z");

  private final Snapshot state;
  private final Set<String> stacks = new HashSet<>();

  /** By the source of a mount. */
  private final Map<String, List<Claim>> claims = new HashMap<>();

  /** The stack is empty for a service outside all stacks. */
  private record Claim(String stack, String reason) {
    static Claim of(Service service) {
      return new Claim(
          StackLabel.of(service.spec().getAnnotations()),
          "service " + service.name() + " mounts it");
    }
  }

  public VolumeClaims(Snapshot state) {
    this.state = state;
    for (Service service : state.services().values()) {
      stacks.add(StackLabel.of(service.spec().getAnnotations()));
      for (Mount mount : service.spec().getTask().getContainer().getMountsList()) {
        if (mount.getType() == Mount.Type.VOLUME) {
          add(mount.getSource(), Claim.of(service));
        }
      }
    }
    for (Project project : state.table(StoredKinds.PROJECTS).values()) {
      stacks.add(project.id());
      for (ProjectVolume volume : project.state().getVolumes().getEntriesList()) {
        if (volume.getKind() != ProjectVolume.Kind.DECLARED_CLUSTER) {
          add(
              volume.getName(),
              new Claim(project.id(), "project " + project.id() + " declares it"));
        }
      }
    }
    // A grant without a wildcard names a stack, even while that stack is removed.
    for (User user : state.table(StoredKinds.USERS).values()) {
      stacks.addAll(user.spec().getStacksList());
    }
  }

  private void add(String source, Claim claim) {
    claims.computeIfAbsent(source, _ -> new ArrayList<>()).add(claim);
  }

  /** Returns the mount sources that can stand for a volume: its name, and that of all replicas. */
  public static List<String> sourcesOf(String volume) {
    return List.of(volume, REPLICA.matcher(volume).replaceFirst(SLOT));
  }

  /**
   * Returns the stack in a name of the form {@code STACK_…}: the longest that the swarm knows, or
   * else the shortest. Empty if the name has no such form.
   */
  public String stackOf(String name) {
    return knownStackOf(name).orElse(name.substring(0, Math.max(0, name.indexOf('_'))));
  }

  private Optional<String> knownStackOf(String name) {
    for (int end = name.lastIndexOf('_'); end > 0; end = name.lastIndexOf('_', end - 1)) {
      if (stacks.contains(name.substring(0, end))) {
        return Optional.of(name.substring(0, end));
      }
    }
    return Optional.empty();
  }

  /** Explains why deleting a volume could destroy data that is not the stack's. */
  public Optional<String> otherOwner(String stack, String volume) {
    boolean hasOwnName = volume.startsWith(stack + "_");
    Optional<String> named =
        knownStackOf(volume)
            .filter(other -> !hasOwnName || other.length() > stack.length())
            .map(other -> "it belongs to stack " + other);
    if (named.isPresent()) {
      return named;
    }
    Optional<String> claimed =
        claimsOn(volume)
            .filter(claim -> !claim.stack().equals(stack))
            .map(Claim::reason)
            .sorted()
            .findFirst();
    return claimed.isPresent() || hasOwnName ? claimed : otherWriter(stack, volume);
  }

  private Stream<Claim> claimsOn(String volume) {
    return Stream.concat(
        sourcesOf(volume).stream()
            .flatMap(source -> claims.getOrDefault(source, List.of()).stream()),
        Volumes.users(state, volume).stream().map(user -> Claim.of(user.service())));
  }

  /**
   * Names a service outside the stack that has written the volume. For a volume with a custom name,
   * that record may be the only trace of a removed stack.
   */
  private Optional<String> otherWriter(String stack, String volume) {
    return Volumes.named(state, volume).stream()
        .flatMap(copy -> copy.services().stream())
        .filter(service ->
            !service.startsWith(stack + "_") || stackOf(service).length() > stack.length())
        .findFirst()
        .map(service -> "service " + service + " has written it");
  }
}
