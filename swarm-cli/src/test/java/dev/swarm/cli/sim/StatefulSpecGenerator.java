package dev.swarm.cli.sim;

import dev.swarm.core.model.Task;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.spec.PlacementRules;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.GlobalJob;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adds random mounts and {@code --reschedule-after} settings to the simulated services, and
 * computes their expected reschedule delays independently of the production code.
 */
final class StatefulSpecGenerator {
  static final Duration STOP_GRACE = Duration.ofSeconds(90);

  private static final String LABEL = "dev.swarm.reschedule-after";
  private static final int SWARM_DELAY_SECONDS = 60;

  /** The swarm's default delay. It is short, so that a series of waits ends within a run. */
  static final Annotations SWARM_LABELS =
      Annotations.newBuilder().putLabels(LABEL, SWARM_DELAY_SECONDS + "s").build();

  private static final int PROXY_PORT = 8443;
  static final Duration NEVER = Duration.ofDays(10_000);

  /** The kind of storage that a task mounts. It is encoded in the first mount's target. */
  enum Kind {
    NO_MOUNT(0),
    SOCKET(0),
    READ_ONLY(0),
    BIND(30),
    NFS(30),
    /** Each slot has a node-local volume of its own. */
    OWN_VOLUME(SWARM_DELAY_SECONDS),
    /** One node-local volume that all such services write. */
    COMMON_VOLUME(SWARM_DELAY_SECONDS),
    /** Both of these volumes, which can end up on different nodes. */
    TWO_VOLUMES(SWARM_DELAY_SECONDS);

    private final Duration delay;

    Kind(int seconds) {
      delay = Duration.ofSeconds(seconds);
    }

    static Kind of(TaskSpec spec) {
      List<Mount> mounts = spec.getContainer().getMountsList();
      return mounts.isEmpty() ? NO_MOUNT : valueOf(mounts.getFirst().getTarget().substring(1));
    }

    boolean isLocal() {
      return this == OWN_VOLUME || this == COMMON_VOLUME || this == TWO_VOLUMES;
    }

    boolean writes() {
      return !delay.isZero();
    }
  }

  private final SimRandom simRandom;

  /** Whether there are also jobs, services with two volumes, and updates that change mounts. */
  private final boolean varied;

  StatefulSpecGenerator(SimRandom simRandom, boolean varied) {
    this.simRandom = simRandom;
    this.varied = varied;
  }

  private Kind drawKind() {
    List<Kind> kinds =
        Stream.of(Kind.values()).filter(kind -> varied || kind != Kind.TWO_VOLUMES).toList();
    return simRandom.oneIn(3) ? Kind.OWN_VOLUME : simRandom.of(kinds);
  }

  ServiceSpec created(ServiceSpec spec) {
    Kind kind = drawKind();
    ServiceSpec.Builder more = spec.toBuilder();
    if (varied && simRandom.oneIn(4)) {
      if (spec.hasGlobal()) {
        more.setGlobalJob(GlobalJob.getDefaultInstance());
      } else {
        more.getReplicatedJobBuilder()
            .setTotalCompletions(1 + simRandom.below(3))
            .setMaxConcurrent(1 + simRandom.below(2));
      }
    }
    if (kind.isLocal() && more.hasReplicated()) {
      if (simRandom.oneIn(4)) {
        more.getUpdateBuilder().setOrder(UpdateOrder.START_FIRST);
        more.getEndpointBuilder()
            .clearPorts()
            .addPortsBuilder()
            .setTargetPort(443)
            .setPublishedPort(PROXY_PORT)
            .setPublishMode(PortConfig.PublishMode.HOST);
      }
      if (simRandom.oneIn(4) && !spec.getAnnotations().getName().equals("s0")) {
        more.getAnnotationsBuilder().putLabels(PlacementRules.WITH_LABEL, "s0");
      }
    }
    return with(more.build(), kind, true);
  }

  ServiceSpec updated(ServiceSpec old, ServiceSpec spec) {
    Kind kind = varied && simRandom.oneIn(4) ? drawKind() : Kind.of(old.getTask());
    return with(spec, kind, simRandom.oneIn(6));
  }

  ServiceSpec deployed(ServiceSpec spec) {
    return with(spec, simRandom.oneIn(4) ? drawKind() : Kind.OWN_VOLUME, true);
  }

  private static void makeJob(ServiceSpec.Builder spec) {
    spec.clearUpdate().clearRollback();
    spec.getTaskBuilder().getContainerBuilder().setCommand(0, "finish");
    if (spec.getTask().getRestart().getCondition() == RestartCondition.ANY) {
      spec.getTaskBuilder().getRestartBuilder().setCondition(RestartCondition.ON_FAILURE);
    }
  }

  private ServiceSpec with(ServiceSpec plain, Kind kind, boolean relabel) {
    ServiceSpec.Builder spec = plain.toBuilder();
    ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder().clearMounts();
    container.setStopGracePeriod(Durations.toWire(STOP_GRACE));
    mount(kind, plain.getAnnotations().getName())
        .ifPresent(mount -> container.addMounts(mount.setTarget("/" + kind)));
    if (kind == Kind.TWO_VOLUMES) {
      mount(Kind.COMMON_VOLUME, "")
          .ifPresent(mount -> container.addMounts(mount.setTarget("/second")));
    }
    if (spec.hasReplicatedJob() || spec.hasGlobalJob()) {
      makeJob(spec);
    }
    if (relabel) {
      spec.getAnnotationsBuilder().removeLabels(LABEL);
      if (simRandom.percent(40)) {
        spec.getAnnotationsBuilder()
            .putLabels(LABEL, simRandom.of(List.of("0s", "10s", "45s", "never")));
      }
    }
    boolean proxy =
        spec.getEndpoint().getPortsList().stream()
            .anyMatch(port -> port.getPublishedPort() == PROXY_PORT);
    if (!proxy && simRandom.percent(75)) { // most invariants are about stop-first
      if (spec.hasUpdate()) {
        spec.getUpdateBuilder().setOrder(UpdateOrder.STOP_FIRST);
      }
      if (spec.hasRollback()) {
        spec.getRollbackBuilder().setOrder(UpdateOrder.STOP_FIRST);
      }
    }
    return spec.build();
  }

  private static Optional<Mount.Builder> mount(Kind kind, String service) {
    Mount.Builder volume = Mount.newBuilder().setType(Mount.Type.VOLUME);
    Mount.Builder bind = Mount.newBuilder().setType(Mount.Type.BIND);
    return switch (kind) {
      case NO_MOUNT -> Optional.empty();
      case SOCKET -> Optional.of(bind.setSource("/var/run/docker.sock"));
      case READ_ONLY -> Optional.of(volume.setSource("common").setReadonly(true));
      case BIND -> Optional.of(bind.setSource("/srv/data"));
      case NFS -> {
        volume
            .getVolumeOptionsBuilder()
            .getDriverConfigBuilder()
            .setName("local")
            .putOptions("type", "nfs");
        yield Optional.of(volume.setSource("nfs"));
      }
      case OWN_VOLUME, TWO_VOLUMES -> Optional.of(volume.setSource(service + "-{{.Task.Slot}}"));
      case COMMON_VOLUME -> Optional.of(volume.setSource("common"));
    };
  }

  static Duration rescheduleDelay(ServiceSpec service, Task task) {
    String label = service.getAnnotations().getLabelsOrDefault(LABEL, "");
    return switch (label) {
      case "" -> Kind.of(task.template().spec()).delay;
      case "never" -> NEVER;
      default -> Duration.parse("PT" + label);
    };
  }
}
