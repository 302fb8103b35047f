package dev.swarm.compose.mount;

import dev.swarm.core.Sha256;
import dev.swarm.core.data.volume.VolumeClaims;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.ImageVolumes;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * Replaces anonymous volumes, including an image's, with named volumes that stay with their
 * replica. As in Docker Compose, they last as long as the service, so each name has a random part.
 */
public final class AnonymousVolumes {
  private static final String PREFIX = "anon-";
  private static final String SLOT = "-{{.Task.Slot}}";
  private static final int TOKEN_LENGTH = 6;
  private static final int NAME_PART_MAX = 80;

  private final StackNamespace stack;
  private final Map<String, ServiceSpec> deployed;
  private final Set<String> renewed;
  private final List<AdoptedContainer> adopted;
  private final List<VolumeCopy> copies;
  private final Set<String> notes = new LinkedHashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();

  /**
   * The random part of new volumes' names. It has only letters, because the digits in a name
   * identify the replica.
   */
  private final String token;

  /** {@code renewed} are the full names of the services that get new volumes. */
  public AnonymousVolumes(
      StackNamespace stack,
      Map<String, ServiceSpec> deployed,
      Set<String> renewed,
      List<AdoptedContainer> adopted,
      List<VolumeCopy> copies,
      RandomGenerator random) {
    // An adoption derives the token from a container's ID. If it is interrupted and repeated, it
    // then finds the volumes to which it has already moved the data.
    token = letters(adopted.isEmpty() ? randomBytes(random) : Sha256.of(adopted.getFirst().id()));
    this.adopted = adopted;
    this.copies = copies;
    this.stack = stack;
    this.deployed = deployed;
    this.renewed = renewed;
  }

  private static byte[] randomBytes(RandomGenerator random) {
    byte[] bytes = new byte[TOKEN_LENGTH];
    random.nextBytes(bytes);
    return bytes;
  }

  private static String letters(byte[] bytes) {
    StringBuilder letters = new StringBuilder();
    for (int i = 0; i < TOKEN_LENGTH; i++) {
      letters.append((char) ('a' + Math.floorMod(bytes[i], 26)));
    }
    return letters.toString();
  }

  /** Whether a replica of the service keeps an anonymous volume in {@code volume}. */
  public static boolean isOf(ServiceSpec service, String volume) {
    return service.getTask().getContainer().getMountsList().stream()
        .filter(ProjectLabels::isAnonymous)
        .map(Mount::getSource)
        .anyMatch(VolumeClaims.sourcesOf(volume)::contains);
  }

  /**
   * Whether a volume's name is that of an anonymous volume: 64 hex digits from the engine, or a
   * name that this class has generated.
   */
  public static boolean isAnonymous(StackNamespace stack, String volume) {
    return volume.matches(
        "[0-9a-f]{64}|"
            + Pattern.quote(stack.prefixed(PREFIX))
            + ".+-[a-z]{"
            + TOKEN_LENGTH
            + "}(-\\d+)?");
  }

  /** Returns the volume behind an anonymous mount. The first replica has the number 1. */
  public static String nameFor(ServiceSpec service, Mount mount, int replica) {
    return mount
        .getSource()
        .replace(SLOT, "-" + (service.hasReplicatedJob() ? replica - 1 : replica));
  }

  /** Describes the volumes that the last call of {@link #keep} added. */
  public Set<String> notes() {
    return notes;
  }

  public Set<String> warnings() {
    return warnings;
  }

  /**
   * Returns the stack with a named volume for each anonymous one.
   *
   * @param plan has the volumes that the images declare. If those of an image are unknown, its
   *     service keeps the volumes that it is deployed with.
   */
  public StackSpec keep(StackSpec spec, StackPlan plan, List<ProjectBinds.Embedded> embedded) {
    notes.clear();
    warnings.clear();
    Map<String, ImageVolumes> images = new HashMap<>();
    plan.getServicesList().stream()
        .filter(StackPlan.Service::hasImageVolumes)
        .forEach(service -> images.put(service.getName(), service.getImageVolumes()));
    StackSpec.Builder result = spec.toBuilder();
    for (StackService.Builder service : result.getServicesBuilderList()) {
      String name = service.getSpec().getAnnotations().getName();
      if (service.getSpec().getTask().hasContainer()) {
        keep(
            service.getSpecBuilder(),
            images.getOrDefault(name, ImageVolumes.getDefaultInstance()),
            embedded.stream().filter(each -> stack.scope(each.service()).equals(name)).toList());
      }
    }
    warnOfBorrowers(spec);
    return result.build();
  }

  /**
   * Warns if a service gets new anonymous volumes, and a service outside this deploy shares the old
   * ones through {@code volumes_from}. As in Docker Compose, that service keeps the old volumes.
   */
  private void warnOfBorrowers(StackSpec spec) {
    Map<String, ServiceSpec> untouched = new TreeMap<>(deployed);
    spec.getServicesList()
        .forEach(each -> untouched.remove(each.getSpec().getAnnotations().getName()));
    List<ServiceSpec> lenders =
        renewed.stream().map(deployed::get).filter(Objects::nonNull).toList();
    untouched.forEach((name, service) -> {
      for (Mount mount : service.getTask().getContainer().getMountsList()) {
        if (ProjectLabels.isBorrowed(mount)
            && lenders.stream().anyMatch(lender -> isOf(lender, mount.getSource()))) {
          warnings.add(
              "%1$s: keeps the old volume at %2$s; to give it the new one, run 'swarm compose up %1$s'"
                  .formatted(stack.descope(name), mount.getTarget()));
        }
      }
    });
  }

  private void keep(
      ServiceSpec.Builder service, ImageVolumes image, List<ProjectBinds.Embedded> embedded) {
    String name = service.getAnnotations().getName();
    ContainerSpec.Builder container = service.getTaskBuilder().getContainerBuilder();
    Map<String, Mount> kept = new TreeMap<>();
    deployed
        .getOrDefault(name, ServiceSpec.getDefaultInstance())
        .getTask()
        .getContainer()
        .getMountsList()
        .stream()
        .filter(ProjectLabels::isAnonymous)
        .forEach(mount -> kept.put(mount.getTarget(), mount));
    boolean known = image.getState() == ImageVolumes.State.KNOWN;
    if (!known && kept.isEmpty()) {
      warnings.add(
          "%s: the data in its anonymous volumes may be lost with its tasks: %s"
              .formatted(stack.descope(name), image.getMessage()));
    }
    Set<String> targets = new TreeSet<>(known ? List.of() : kept.keySet());
    targets.addAll(image.getPathsList());
    adopted.stream()
        .filter(old -> stack.scope(old.service()).equals(name))
        .forEach(old -> targets.addAll(old.anonymousVolumes().keySet()));
    container.getMountsList().forEach(mount -> targets.remove(mount.getTarget()));
    embedded.forEach(each -> targets.remove(each.target()));
    targets.forEach(
        target -> container.addMountsBuilder().setType(Mount.Type.VOLUME).setTarget(target));
    for (Mount.Builder mount : container.getMountsBuilderList()) {
      Mount old = kept.get(mount.getTarget());
      if (mount.getType() != Mount.Type.VOLUME
          || !mount.getSource().isEmpty()
          || mount.getReadonly()) {
        continue;
      }
      if (old != null && !renewed.contains(name)) {
        mount.mergeFrom(old);
      } else if (known || old != null || !deployed.containsKey(name)) {
        create(service, mount);
      }
    }
    embedded.forEach(each -> uncover(each, container));
  }

  private void create(ServiceSpec.Builder service, Mount.Builder mount) {
    String name = service.getAnnotations().getName();
    boolean global = service.hasGlobal() || service.hasGlobalJob();
    String part = (stack.descope(name) + mount.getTarget()).replaceAll("[^\\w.]+", "-");
    // Two paths, such as /a/b and /a-b, can give the same part, so a suffix makes it unique.
    String unique = part.substring(0, Math.min(part.length(), NAME_PART_MAX));
    while (isTaken(service, stem(name, unique))) {
      unique += "-x";
    }
    String stem = stem(name, unique);
    mount.setSource(stem + (global ? "" : SLOT));
    if (!stem.endsWith(token)) {
      notes.add(
          "%s: %s has the restored data of %s"
              .formatted(stack.descope(name), mount.getTarget(), stem));
    }
    mount
        .getVolumeOptionsBuilder()
        .putAllLabels(stack.labelled(Map.of()))
        .putLabels(
            ProjectLabels.ANONYMOUS,
            deployed.containsKey(name) && !renewed.contains(name)
                ? ProjectLabels.INHERITED
                : "new");
    notes.add(
        "%s: each replica keeps %s in a volume%s"
            .formatted(
                stack.descope(name),
                mount.getTarget(),
                global || service.getAnnotations().containsLabels(RescheduleDelay.LABEL)
                    ? ""
                    : ". If its node fails, the replica waits for it, unless the swarm's"
                        + " --reschedule-after ends the wait"));
  }

  /**
   * Returns a volume's name without the replica's number. A new service reuses the name of an
   * unused volume that matches its path, as after a restore, so that it gets that data.
   */
  private String stem(String service, String part) {
    String prefix = stack.prefixed(PREFIX + part + "-");
    if (deployed.containsKey(service) || renewed.contains(service) || !adopted.isEmpty()) {
      return prefix + token;
    }
    return copies.stream()
        .filter(copy -> copy.getState() == VolumeCopy.State.CURRENT && copy.getServicesCount() == 0)
        .map(copy -> copy.getName().replaceFirst("-[0-9]+\\z", ""))
        .filter(name -> name.matches(Pattern.quote(prefix) + "[a-z]{" + TOKEN_LENGTH + "}"))
        .findFirst()
        .orElse(prefix + token);
  }

  private static boolean isTaken(ServiceSpec.Builder service, String prefix) {
    return service.getTask().getContainer().getMountsList().stream()
        .anyMatch(mount -> mount.getSource().startsWith(prefix));
  }

  /**
   * Mounts a fresh anonymous volume on files that are built into the image, if they lie inside a
   * kept anonymous volume. The engine fills only an empty volume from the image, so the kept volume
   * would always show the files of the first image.
   */
  private static void uncover(ProjectBinds.Embedded part, ContainerSpec.Builder container) {
    if (container.getMountsList().stream()
        .filter(ProjectLabels::isAnonymous)
        .anyMatch(mount -> part.target().startsWith(mount.getTarget() + "/"))) {
      if (!Files.isDirectory(part.source())) {
        throw part.position()
            .error(
                "the file does not fit in a config, and a volume of the image would hide it; mount"
                    + " its directory");
      }
      container.addMountsBuilder().setType(Mount.Type.VOLUME).setTarget(part.target());
    }
  }
}
