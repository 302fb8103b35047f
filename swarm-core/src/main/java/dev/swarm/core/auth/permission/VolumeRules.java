package dev.swarm.core.auth.permission;

import dev.swarm.core.auth.Grant;
import dev.swarm.core.base.template.TaskContext;
import dev.swarm.core.base.template.TemplateError;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.spec.VolumeBackupLabel;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides which volumes a deployer may mount, export and send files to. Local volumes have no
 * stored owner, so names decide. A cluster volume must also belong to the user as a secret would.
 */
record VolumeRules(Scope scope) {
  private static final Pattern TEMPLATE =
      Pattern.compile("\\{\\{ *\\.(Task\\.(Slot|ID)|Node\\.(ID|Hostname)) *}}");
  private static final Pattern NAME = Pattern.compile("[\\w.-]+");

  /** Stands for a value that differs between tasks. */
  private static final String VARIES = "\0";

  /** A volume's name or, if it differs between tasks, the text before that part. */
  private record Name(String text, boolean isPrefix) {
    static Name of(String name) {
      int varies = name.indexOf(VARIES);
      return new Name(varies < 0 ? name : name.substring(0, varies), varies >= 0);
    }

    /** An administrator may write any template, so it is expanded as on a worker. */
    private static String rendered(Mount mount, ServiceSpec spec) {
      Task task =
          Task.newBuilder()
              .setId(VARIES)
              .setServiceId(VARIES)
              .setNodeId(VARIES)
              .setServiceAnnotations(spec.getAnnotations())
              .build();
      Platform platform = Platform.newBuilder().setOs(VARIES).setArchitecture(VARIES).build();
      try {
        return TaskContext.of(task, VARIES, platform)
            .expand(mount.getSource(), TaskContext.withJoin(Map.of()));
      } catch (TemplateError e) {
        return source(mount, spec).replace("{{", VARIES);
      }
    }

    boolean mayEqual(Name other) {
      return text.equals(other.text) || covers(other) || other.covers(this);
    }

    private boolean covers(Name other) {
      return isPrefix && !text.isEmpty() && other.text.startsWith(text);
    }
  }

  private static String source(Mount mount, ServiceSpec spec) {
    return mount.getSource().replace("{{.Service.Name}}", spec.getAnnotations().getName());
  }

  static Stream<Mount> volumes(ServiceSpec spec) {
    return mounts(spec, Mount.Type.VOLUME);
  }

  private static Stream<Mount> mounts(ServiceSpec spec, Mount.Type type) {
    return spec.getTask().getContainer().getMountsList().stream()
        .filter(mount -> mount.getType() == type && !mount.getSource().isEmpty());
  }

  Stream<Setting> of(ServiceSpec spec) {
    return Stream.concat(volumes(spec), mounts(spec, Mount.Type.CLUSTER))
        .flatMap(mount -> problem(mount, spec).stream().flatMap(why -> foreign(mount, spec, why)));
  }

  /** A grant to mount a volume must not allow turning off its owner's backups. */
  private static Stream<Setting> foreign(Mount mount, ServiceSpec spec, String why) {
    return Stream.concat(
        Stream.of(
            Setting.ofObject(
                Grant.VOLUME, "task.container.mounts.source", grantName(mount, spec), why)),
        Stream.of(VolumeBackupLabel.KEY)
            .filter(mount.getVolumeOptions()::containsLabels)
            .map(key ->
                Setting.of("volumes.labels", "task.container.mounts.volume_options.labels", key)));
  }

  /** The grant of a local volume must not open a cluster volume of that name, nor the reverse. */
  private static String grantName(Mount mount, ServiceSpec spec) {
    String source = source(mount, spec);
    return mount.getType() == Mount.Type.CLUSTER && !source.startsWith(ClusterVolumes.GROUP)
        ? "cluster:" + source
        : source;
  }

  void requireOwn(String action, String name) throws RejectedException {
    Optional<String> problem = problem(name, Mount.Type.VOLUME);
    if (problem.isPresent()) {
      throw scope.denial("%s volume %s: %s".formatted(action, name, problem.get()));
    }
  }

  private Optional<String> problem(Mount mount, ServiceSpec spec) {
    boolean cluster = mount.getType() == Mount.Type.CLUSTER;
    String source = cluster ? withoutGroup(source(mount, spec)) : source(mount, spec);
    if (!NAME.matcher(TEMPLATE.matcher(source).replaceAll("")).matches()) {
      return Optional.of("a template may use only the service's name, the task and the node");
    }
    String rendered = Name.rendered(mount, spec);
    return cluster ? clusterProblem(rendered) : problem(rendered, Mount.Type.VOLUME);
  }

  /** Explains why a cluster volume or a group, with the volumes that it has, is not the user's. */
  Optional<String> clusterProblem(String source) {
    Name name = Name.of(source);
    Optional<String> ofName = problem(source, Mount.Type.CLUSTER);
    if (ofName.isPresent()) {
      return ofName;
    }
    for (var volume : ClusterVolumes.all(scope.state()).toList()) {
      Name volumeName = Name.of(volume.name());
      boolean isSelected =
          name.mayEqual(volumeName)
              || name.mayEqual(Name.of(ClusterVolumes.GROUP + volume.spec().getGroup()));
      if (!isSelected) {
        continue;
      }
      if (!scope.ownership().ownsObject(volume.spec().getAnnotations())
          || administratorsUse(volumeName, Mount.Type.CLUSTER).isPresent()) {
        return Optional.of("cluster volume " + volume.name() + " is not in the user's stacks");
      }
    }
    return Optional.empty();
  }

  private static String withoutGroup(String source) {
    return source.startsWith(ClusterVolumes.GROUP)
        ? source.substring(ClusterVolumes.GROUP.length())
        : source;
  }

  private Optional<String> problem(String rendered, Mount.Type type) {
    String plain = type == Mount.Type.CLUSTER ? withoutGroup(rendered) : rendered;
    Name name = Name.of(plain);
    Optional<String> prefix = name.isPrefix() ? Optional.of(name.text()) : Optional.empty();
    Optional<String> ofName = scope.ownership().nameProblem(plain.replace(VARIES, "*"), prefix);
    if (ofName.isPresent()) {
      return ofName;
    }
    return administratorsUse(Name.of(rendered), type);
  }

  /**
   * Returns why an existing service's mount puts the volume out of the deployer's reach. If the
   * volume is the deployer's own, another service's plain mount of it, for example to back it up,
   * does not.
   */
  private Optional<String> administratorsUse(Name name, Mount.Type type) {
    Ownership ownership = scope.ownership();
    boolean isOwn = !ownership.reservedFor(withoutGroup(name.text())).isEmpty();
    Optional<String> writer = Optional.empty();
    for (Service service : scope.state().services().values()) {
      ServiceSpec spec = service.spec();
      for (Mount mount : mounts(spec, type).toList()) {
        Name other = Name.of(Name.rendered(mount, spec));
        if (!name.mayEqual(other)) {
          continue;
        }
        // The engine reuses an existing volume with its options, whatever a later mount says.
        if (SpecRules.volumeDriver(mount).findAny().isPresent()) {
          return Optional.of("service " + service.name() + " mounts it with a driver or options");
        } else if (ownership.hasCloserStack(spec, withoutGroup(other.text()))) {
          return Optional.of("it belongs to stack " + StackLabel.of(spec.getAnnotations()));
        } else if (ownership.ownsService(spec.getAnnotations())) {
          isOwn |= name.equals(other);
        } else if (!mount.getReadonly()) {
          writer = Optional.of("service " + service.name() + " writes it");
        }
      }
    }
    // A deployer who may use all stacks has no reserved names, and so cannot take a volume that a
    // service outside any stack writes.
    return isOwn ? Optional.empty() : writer;
  }
}
