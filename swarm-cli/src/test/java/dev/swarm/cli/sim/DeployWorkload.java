package dev.swarm.cli.sim;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.Networks;
import dev.swarm.core.deploy.DeployControl;
import dev.swarm.core.permission.Permissions;
import dev.swarm.core.plan.Rejection.RejectedException;
import dev.swarm.core.plan.Verdict;
import dev.swarm.core.spec.Durations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Simulates clients that deploy two stacks concurrently. A client never waits for its deploy, and
 * may repeat a request or disappear during an upload. The leader changes after many requests.
 */
final class DeployWorkload {
  /** The service label that names the deploy which submitted a spec. */
  static final String LABEL = "sim.deploy";

  private final Simulation simulation;
  private final SimRandom simRandom;
  private final Map<String, DeployRequest> requests = new HashMap<>();

  DeployWorkload(Simulation simulation, SimRandom simRandom) {
    this.simulation = simulation;
    this.simRandom = simRandom;
  }

  DeployRequest request(String id) {
    return Objects.requireNonNull(requests.get(id));
  }

  /** Sends requests until the fault phase ends. */
  void begin() {
    Duration pause = simRandom.oneIn(4) ? simRandom.millis(1, 200) : simRandom.millis(1000, 10_000);
    later(
        pause,
        () -> {
          send(draw());
          begin();
        });
  }

  private void later(Duration pause, Runnable action) {
    simulation
        .time()
        .after(
            pause,
            () -> {
              if (simulation.faultsAreOn()) {
                action.run();
              }
            });
  }

  private void send(DeployRequest request) {
    simulation.note("deploys %s as %s".formatted(request.getStack(), request.getId()));
    if (!DeployControl.isLarge(request) || (upload(request) && !simRandom.oneIn(3))) {
      simulation
          .workload()
          .request(
              (draft, context) ->
                  // A random stack may be invalid, which is no violation.
                  DeployControl.start(request, Permissions.ALL).decide(draft, context)
                          instanceof Verdict.Accepted<?> accepted
                      ? Verdict.accept(accepted.changes(), _ -> true)
                      : Verdict.accept(List.of(), _ -> false));
    }
    if (simRandom.oneIn(3)) {
      later(simRandom.millis(1, 8000), () -> send(request));
    }
    if (simRandom.oneIn(3)) {
      later(simRandom.millis(1, 8000), simulation.raft()::depose);
    }
  }

  private boolean upload(DeployRequest request) {
    Snapshot state = simulation.invariants().newest();
    try {
      DeployControl.uploads(state, request, state.at(), Permissions.ALL)
          .forEach(simulation.workload()::request);
      return true;
    } catch (RejectedException e) {
      return false;
    }
  }

  private DeployRequest draw() {
    DeployRequest.Builder request =
        DeployRequest.newBuilder()
            .setStack(simRandom.of(List.of("shop", "blog")))
            .setId("d" + requests.size())
            .setPrune(simRandom.oneIn(2))
            .setRollbackOnFailure(simRandom.percent(70))
            .setTimeout(Durations.toWire(simRandom.millis(2000, 20_000)));
    if (simRandom.oneIn(15)) {
      request
          .getSpecBuilder()
          .addConfigsBuilder()
          .setData(ByteString.copyFromUtf8("x".repeat(260 << 10)))
          .getAnnotationsBuilder()
          .setName(request.getStack() + "_large");
    }
    int rotation = simRandom.below(3);
    List<String> earlier = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      if (simRandom.percent(70)) {
        String name = request.getStack() + "_" + i;
        int port = (request.getStack().equals("shop") ? 7100 : 7200) + (i + rotation) % 3;
        StackService.Builder service =
            request
                .getSpecBuilder()
                .addServicesBuilder()
                .setSpec(spec(name, request.getId(), port));
        if (!earlier.isEmpty() && simRandom.percent(60)) {
          service
              .addAfterBuilder()
              .setService(simRandom.of(earlier))
              .setGoal(simRandom.of(List.of(Goal.STARTED, Goal.RUNNING, Goal.CONVERGED)));
        }
        earlier.add(name);
      }
    }
    requests.put(request.getId(), request.build());
    return request.build();
  }

  private ServiceSpec spec(String name, String deploy, int port) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name).putLabels(LABEL, deploy);
    spec.getReplicatedBuilder().setReplicas(1 + simRandom.below(2));
    spec.getTaskBuilder()
        .getContainerBuilder()
        .setImage("image:" + simRandom.below(2))
        .addCommand(simRandom.oneIn(6) ? "crash" : "serve");
    spec.getUpdateBuilder()
        .setMonitor(Durations.toWire(Duration.ofSeconds(1)))
        .setFailureAction(
            simRandom.of(
                List.of(UpdateConfig.FailureAction.PAUSE, UpdateConfig.FailureAction.ROLLBACK)));
    if (Networks.ingress(simulation.invariants().newest()).isPresent() && simRandom.oneIn(2)) {
      spec.getEndpointBuilder().addPortsBuilder().setTargetPort(80).setPublishedPort(port);
    }
    return simulation
        .statefulSpecs()
        .map(more -> more.deployed(spec.build()))
        .orElseGet(spec::build);
  }
}
