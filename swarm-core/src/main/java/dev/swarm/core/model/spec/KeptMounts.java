package dev.swarm.core.model.spec;

import dev.swarm.v1.AnonymousVolume;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Adds the mounts of kept anonymous volumes to a task spec, and removes them again. Task templates
 * and assignments have these mounts. A service's spec, and the tasks that clients see, do not.
 */
public final class KeptMounts {
  /** The volume label of such a mount: its origin and its replica, as in {@code image:1}. */
  public static final String LABEL = "dev.swarm.volume.kept";

  private static final Pattern VALUE =
      Pattern.compile("(image|mount|mount_with_options):(\\d{1,9})");

  /** What the service's spec has at the mount's target. */
  private enum Origin {
    IMAGE,
    MOUNT,
    MOUNT_WITH_OPTIONS
  }

  private record Label(Origin origin, int replica) {
    static Optional<Label> of(Mount mount) {
      String text = mount.getVolumeOptions().getLabelsOrDefault(LABEL, "");
      if (text.isEmpty() || !AnonymousVolumePolicy.isGeneratedName(mount.getSource())) {
        return Optional.empty();
      }
      Matcher parts = VALUE.matcher(text);
      if (!parts.matches()) {
        return Optional.empty();
      }
      Origin origin = Origin.valueOf(parts.group(1).toUpperCase(Locale.ROOT));
      return Optional.of(new Label(origin, Integer.parseInt(parts.group(2))));
    }

    String text() {
      return origin.name().toLowerCase(Locale.ROOT) + ":" + replica;
    }
  }

  private KeptMounts() {}

  public static boolean isKept(Mount mount) {
    return Label.of(mount).isPresent();
  }

  /** Returns the only replica that has the mount, if it is a kept volume's. */
  public static Optional<Integer> replica(Mount mount) {
    return Label.of(mount).map(Label::replica);
  }

  /** Returns the spec's mounts of kept volumes. */
  public static List<Mount> in(TaskSpec spec) {
    List<Mount> mounts = spec.getContainer().getMountsList();
    return mounts.isEmpty() ? List.of() : mounts.stream().filter(KeptMounts::isKept).toList();
  }

  /** Whether a volume that the engine creates at the target is anonymous, plain and writable. */
  public static boolean isAnonymousAt(TaskSpec spec, String target) {
    OptionalInt position = position(spec.getContainer(), target);
    return position.isEmpty() || isAnonymous(spec.getContainer().getMounts(position.getAsInt()));
  }

  /** Whether the spec has any mount at the target. */
  public static boolean isDeclaredAt(TaskSpec spec, String target) {
    return position(spec.getContainer(), target).isPresent();
  }

  /** Mounts the volumes, except those whose mount the spec has replaced or removed. */
  public static TaskSpec add(TaskSpec spec, List<AnonymousVolume> volumes, int replica) {
    TaskSpec result = spec;
    for (AnonymousVolume volume : volumes) {
      result = add(result, volume, replica);
    }
    return result;
  }

  private static TaskSpec add(TaskSpec spec, AnonymousVolume volume, int replica) {
    OptionalInt position = position(spec.getContainer(), volume.getTarget());
    if (!spec.hasContainer()
        || !isAnonymousAt(spec, volume.getTarget())
        || (volume.getDeclared() && position.isEmpty())) {
      return spec;
    }
    TaskSpec.Builder result = spec.toBuilder();
    ContainerSpec.Builder container = result.getContainerBuilder();
    Mount.Builder mount;
    Origin origin;
    if (position.isPresent()) {
      mount = container.getMountsBuilder(position.getAsInt());
      origin = mount.hasVolumeOptions() ? Origin.MOUNT_WITH_OPTIONS : Origin.MOUNT;
    } else {
      mount = container.addMountsBuilder().setType(Mount.Type.VOLUME).setTarget(volume.getTarget());
      origin = Origin.IMAGE;
    }
    mount.setSource(volume.getName());
    mount.getVolumeOptionsBuilder().putLabels(LABEL, new Label(origin, replica).text());
    return result.build();
  }

  /** Returns the spec as its user wrote it. */
  public static TaskSpec remove(TaskSpec spec) {
    if (in(spec).isEmpty()) {
      return spec;
    }
    TaskSpec.Builder result = spec.toBuilder();
    ContainerSpec.Builder container = result.getContainerBuilder().clearMounts();
    for (Mount mount : spec.getContainer().getMountsList()) {
      asDeclared(mount).ifPresent(container::addMounts);
    }
    return result.build();
  }

  private static Optional<Mount> asDeclared(Mount mount) {
    Optional<Label> label = Label.of(mount);
    if (label.isEmpty()) {
      return Optional.of(mount);
    }
    Mount.Builder declared = mount.toBuilder().clearSource();
    declared.getVolumeOptionsBuilder().removeLabels(LABEL);
    return switch (label.get().origin()) {
      case IMAGE -> Optional.empty();
      case MOUNT -> Optional.of(declared.clearVolumeOptions().build());
      case MOUNT_WITH_OPTIONS -> Optional.of(declared.build());
    };
  }

  private static boolean isAnonymous(Mount mount) {
    return mount.getType() == Mount.Type.VOLUME
        && mount.getSource().isEmpty()
        && !mount.getReadonly()
        && List.of("", "local").contains(mount.getVolumeOptions().getDriverConfig().getName())
        && mount.getVolumeOptions().getDriverConfig().getOptionsCount() == 0;
  }

  private static OptionalInt position(ContainerSpec container, String target) {
    String wanted = HostPathMount.normalize(target);
    return IntStream.range(0, container.getMountsCount())
        .filter(i -> HostPathMount.normalize(container.getMounts(i).getTarget()).equals(wanted))
        .findFirst();
  }
}
