package dev.swarm.cli.sim;

import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Service;
import dev.swarm.core.plan.Decision;
import dev.swarm.core.spec.CanaryPolicy;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.update.UpdateControl;
import dev.swarm.core.wire.ToWire;
import dev.swarm.v1.UpdateActionRequest;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig.FailureAction;
import docker.swarmkit.v1.UpdateConfig.UpdateOrder;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Simulates a user who updates one service with canaries, and scales, pauses, promotes and rolls it
 * back. After the faults the user promotes, so the run converges only if that is still possible.
 */
final class CanaryWorkload {
  static final String NAME = "canaried";

  private final Simulation simulation;
  private final SimRandom dice;
  private final Set<String> promoted = new HashSet<>();
  private int images;

  CanaryWorkload(Simulation simulation, SimRandom dice) {
    this.simulation = simulation;
    this.dice = dice;
  }

  /** Whether the user has asked to promote this image. */
  boolean hasPromoted(String image) {
    return promoted.contains(image);
  }

  void begin() {
    simulation.time().after(dice.millis(500, 5000), this::next);
  }

  private void next() {
    Optional<Service> service = simulation.invariants().newest().serviceNamed(NAME);
    if (simulation.faultsAreOn()) {
      service.ifPresentOrElse(this::act, this::create);
    } else {
      service.filter(found -> found.stable().isPresent()).ifPresent(this::finish);
    }
    begin();
  }

  private void create() {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder()
        .setName(NAME)
        .putLabels(CanaryPolicy.COUNT_LABEL, Integer.toString(1 + dice.below(3)))
        .putLabels(CanaryPolicy.PROMOTE_LABEL, dice.of(List.of("never", "never", "10s")));
    spec.getReplicatedBuilder().setReplicas(2 + dice.below(3));
    spec.getTaskBuilder().getContainerBuilder().setImage("canary:0").addCommand("serve");
    spec.getUpdateBuilder()
        .setParallelism(dice.below(3))
        .setMonitor(Durations.toWire(Duration.ofSeconds(1)))
        .setOrder(dice.of(List.of(UpdateOrder.STOP_FIRST, UpdateOrder.START_FIRST)))
        .setFailureAction(
            dice.of(List.of(FailureAction.PAUSE, FailureAction.CONTINUE, FailureAction.ROLLBACK)));
    send("creates", ServiceControl.create(CreateServiceRequest.newBuilder().setSpec(spec).build()));
  }

  private void act(Service service) {
    UpdateServiceRequest.Builder update =
        UpdateServiceRequest.newBuilder()
            .setServiceId(service.id().value())
            .setServiceVersion(ToWire.version(service.meta().version()))
            .setSpec(service.spec());
    switch (service.stable().isEmpty() && dice.oneIn(2) ? 0 : dice.below(10)) {
      case 0 -> {
        update
            .getSpecBuilder()
            .getTaskBuilder()
            .getContainerBuilder()
            .setImage("canary:" + ++images);
        send("updates", ServiceControl.update(update.build()));
      }
      case 1, 2 -> {
        update.getSpecBuilder().getReplicatedBuilder().setReplicas(dice.below(6));
        send("scales", ServiceControl.update(update.build()));
      }
      case 3 ->
          send(
              "rolls back",
              ServiceControl.update(
                  update.setRollback(UpdateServiceRequest.Rollback.PREVIOUS).build()));
      case 4 -> promote(service);
      case 5 -> send("pauses", UpdateControl.pause(request(service)));
      case 6, 7 -> send("resumes", UpdateControl.resume(request(service)));
      default -> send("resubmits", ServiceControl.update(update.build()));
    }
  }

  private void finish(Service service) {
    simulation.hosts().stream()
        .map(SimWorkerHost::nodeId)
        .filter(
            id ->
                simulation
                    .invariants()
                    .newest()
                    .nodes()
                    .find(id)
                    .filter(node -> !node.isActive())
                    .isPresent())
        .forEach(simulation.workload()::activate);
    promote(service);
  }

  private void promote(Service service) {
    send(
        "promotes",
        (draft, context) -> {
          draft.serviceNamed(NAME).map(CanaryInvariant::image).ifPresent(promoted::add);
          return UpdateControl.promote(request(service)).decide(draft, context);
        });
  }

  private static UpdateActionRequest request(Service service) {
    return UpdateActionRequest.newBuilder().setServiceId(service.id().value()).build();
  }

  private <R> void send(String what, Decision<R> decision) {
    simulation.note(what + " " + NAME);
    simulation.workload().request(decision);
  }
}
