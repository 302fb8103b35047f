package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.Notification;
import dev.swarm.core.control.task.TaskViews;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.report.alert.AlertDelivery.Response;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.report.alert.AlertSender;
import dev.swarm.v1.Alert;
import dev.swarm.v1.AlertOutbox;
import dev.swarm.v1.Problem;
import dev.swarm.v1.ReceiverSpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The alert receivers. Each answers after a second, and one whose URL ends in {@code flaky} refuses
 * every other request.
 */
final class SimWebhooks implements AlertSender {
  private final Simulation simulation;
  private boolean refused;

  SimWebhooks(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public CompletionStage<Response> send(
      ReceiverSpec receiver, List<Alert> alerts, AlertOutbox outbox) {
    if (simulation.receiversFail) {
      return CompletableFuture.completedStage(Response.of(503, Duration.ZERO));
    }
    if (receiver.getUrl().endsWith("flaky")) {
      refused = !refused;
      if (refused) {
        return CompletableFuture.completedStage(Response.of(503, Duration.ZERO));
      }
    }
    for (Alert alert : alerts) {
      Problem problem = alert.getProblem();
      simulation.note(
          receiver.getName()
              + (alert.hasEndedAt() ? " resolved: " : " alert: ")
              + problem.getSummary());
      if (!simulation.hasBug(
          alert.hasEndedAt() ? InjectedBug.ALERT_NEVER_ENDS : InjectedBug.ALERT_LOST)) {
        simulation
            .history()
            .received(
                new Notification(
                    receiver.getName(),
                    problem.getKind(),
                    problem.getObject(),
                    alert.hasEndedAt(),
                    hasPendingTask(problem.getObject()),
                    simulation.elapsed()));
      }
    }
    CompletableFuture<Response> answer = new CompletableFuture<>();
    simulation
        .time()
        .after(Duration.ofSeconds(1), () -> answer.complete(Response.of(200, Duration.ZERO)));
    return answer;
  }

  private boolean hasPendingTask(String object) {
    Snapshot state = simulation.invariants().newest();
    return state.serviceNamed(object.replace("service/", "")).stream()
        .flatMap(service -> TaskViews.of(state, service.id()))
        .anyMatch(task -> task.isRunnable() && task.state().compareTo(TaskState.ASSIGNED) < 0);
  }
}
