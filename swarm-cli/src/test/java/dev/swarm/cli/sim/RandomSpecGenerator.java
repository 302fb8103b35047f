package dev.swarm.cli.sim;

import com.google.protobuf.Duration;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.EndpointSpec;
import docker.swarmkit.v1.GlobalService;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.Placement;
import docker.swarmkit.v1.PlacementPreference;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ReplicatedService;
import docker.swarmkit.v1.ResourceRequirements;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.RestartPolicy;
import docker.swarmkit.v1.RestartPolicy.RestartCondition;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.SpreadOver;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateConfig;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import java.util.List;

final class RandomSpecGenerator {
  private static final int REPLICAS_MAX = 7;

  private final SimRandom simRandom;
  private int images;

  RandomSpecGenerator(SimRandom simRandom) {
    this.simRandom = simRandom;
  }

  ServiceSpec service(String name) {
    ServiceSpec.Builder spec =
        ServiceSpec.newBuilder()
            .setAnnotations(Annotations.newBuilder().setName(name))
            .setTask(task());
    if (simRandom.percent(20)) {
      spec.setGlobal(GlobalService.getDefaultInstance());
    } else {
      spec.setReplicated(ReplicatedService.newBuilder().setReplicas(simRandom.below(REPLICAS_MAX)));
    }
    if (simRandom.percent(70)) {
      spec.setUpdate(update());
    }
    if (simRandom.percent(40)) {
      spec.setRollback(update());
    }
    if (simRandom.percent(15)) {
      spec.setEndpoint(endpoint());
    }
    return spec.build();
  }

  ServiceSpec changed(ServiceSpec old) {
    ServiceSpec.Builder spec = old.toBuilder();
    switch (simRandom.below(8)) {
      case 0, 1 -> {
        if (old.hasReplicated()) {
          spec.setReplicated(
              ReplicatedService.newBuilder().setReplicas(simRandom.below(REPLICAS_MAX)));
        } else {
          spec.getTaskBuilder().getContainerBuilder().setImage(image());
        }
      }
      case 2, 3, 4 -> spec.getTaskBuilder().getContainerBuilder().setImage(image());
      case 5 -> spec.getTaskBuilder().setPlacement(placement());
      case 6 -> spec.setTask(task());
      default -> {
        spec.setUpdate(update());
        if (simRandom.oneIn(2)) {
          spec.setEndpoint(simRandom.oneIn(2) ? endpoint() : EndpointSpec.getDefaultInstance());
        }
      }
    }
    return spec.build();
  }

  private String image() {
    return "image:" + images++;
  }

  private TaskSpec task() {
    TaskSpec.Builder task =
        TaskSpec.newBuilder()
            .setContainer(
                ContainerSpec.newBuilder()
                    .setImage(image())
                    .addCommand(simRandom.percent(10) ? "finish" : "serve"))
            .setPlacement(placement());
    if (simRandom.percent(60)) {
      task.setResources(
          ResourceRequirements.newBuilder()
              .setReservations(
                  Resources.newBuilder()
                      .setNanoCpus(simRandom.of(List.of(0L, 250_000_000L, 1_000_000_000L)))
                      .setMemoryBytes(simRandom.of(List.of(0L, 256L << 20, 1L << 30)))));
    }
    if (simRandom.percent(75)) {
      task.setRestart(restart());
    }
    if (task.getContainer().getCommand(0).equals("finish")
        && (!task.hasRestart() || task.getRestart().getCondition() == RestartCondition.ANY)) {
      // A task that exits and is always restarted would never converge.
      task.getRestartBuilder().setCondition(RestartCondition.ON_FAILURE);
    }
    return task.build();
  }

  private RestartPolicy restart() {
    RestartPolicy.Builder restart =
        RestartPolicy.newBuilder()
            .setCondition(
                simRandom.of(
                    List.of(
                        RestartCondition.ANY,
                        RestartCondition.ANY,
                        RestartCondition.ON_FAILURE,
                        RestartCondition.NONE)))
            .setDelay(millis(simRandom.of(List.of(0, 200, 1500))));
    if (simRandom.percent(25)) {
      restart.setMaxAttempts(simRandom.below(4));
      restart.setWindow(millis(simRandom.of(List.of(0, 20_000))));
    }
    return restart.build();
  }

  private Placement placement() {
    Placement.Builder placement = Placement.newBuilder();
    switch (simRandom.below(8)) {
      case 0 -> placement.addConstraints("node.labels.zone==a");
      case 1 -> placement.addConstraints("node.labels.zone!=b");
      case 2 -> placement.addConstraints("node.hostname!=host-0");
      default -> {}
    }
    if (simRandom.percent(15)) {
      placement.setMaxReplicas(1 + simRandom.below(2));
    }
    if (simRandom.percent(20)) {
      placement.addPreferences(
          PlacementPreference.newBuilder()
              .setSpread(SpreadOver.newBuilder().setSpreadDescriptor("node.labels.zone")));
    }
    return placement.build();
  }

  private UpdateConfig update() {
    return UpdateConfig.newBuilder()
        .setParallelism(simRandom.below(3))
        .setDelay(millis(simRandom.of(List.of(0, 0, 800))))
        .setMonitor(millis(simRandom.of(List.of(200, 1000, 5000))))
        .setFailureAction(
            simRandom.of(
                List.of(FailureAction.PAUSE, FailureAction.CONTINUE, FailureAction.ROLLBACK)))
        .setMaxFailureRatio(simRandom.of(List.of(0f, 0.3f)))
        .setOrder(simRandom.of(List.of(UpdateOrder.STOP_FIRST, UpdateOrder.START_FIRST)))
        .build();
  }

  private EndpointSpec endpoint() {
    return EndpointSpec.newBuilder()
        .addPorts(
            PortConfig.newBuilder()
                .setTargetPort(80)
                .setPublishedPort(8000 + simRandom.below(3))
                .setPublishMode(PortConfig.PublishMode.HOST))
        .build();
  }

  NodeSpec node(NodeSpec old) {
    NodeSpec.Builder spec = old.toBuilder();
    if (simRandom.percent(60)) {
      spec.setAvailability(
          simRandom.of(
              List.of(
                  Availability.ACTIVE,
                  Availability.ACTIVE,
                  Availability.ACTIVE,
                  Availability.PAUSE,
                  Availability.DRAIN)));
    } else {
      spec.getAnnotationsBuilder().putLabels("zone", simRandom.of(List.of("a", "b", "c")));
    }
    return spec.build();
  }

  private static Duration millis(int millis) {
    return Duration.newBuilder()
        .setSeconds(millis / 1000)
        .setNanos(millis % 1000 * 1_000_000)
        .build();
  }

  static String toText(ServiceSpec spec) {
    return com.google.protobuf.TextFormat.printer().emittingSingleLine(true).printToString(spec);
  }
}
