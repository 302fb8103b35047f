package dev.swarm.core.report.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.AlertReceiver;
import dev.swarm.core.model.Meta;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.v1.Alert;
import dev.swarm.v1.AlertOutbox;
import dev.swarm.v1.Problem;
import dev.swarm.v1.ReceiverInfo;
import dev.swarm.v1.ReceiverSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProblemTrackerTest {
  private static final AlertReceiver OPS =
      new AlertReceiver(
          Meta.NONE,
          ReceiverInfo.newBuilder().setSpec(ReceiverSpec.newBuilder().setName("ops")).build());
  private static final Problem LOOP = problem(ProblemKind.SERVICE_CRASH_LOOPING, "web").build();

  private ProblemTracker tracker = new ProblemTracker();
  private AlertOutbox outbox = AlertOutbox.getDefaultInstance();
  private Duration elapsed = Duration.ZERO;

  private static Problem.Builder problem(ProblemKind kind, String name) {
    return Problem.newBuilder()
        .setKind(kind.id())
        .setObject(kind.object(name))
        .setSeverity(kind.severity())
        .setSummary(name);
  }

  private void see(int seconds, Problem... problems) {
    for (int i = 0; i < seconds / 10; i++) {
      tracker.observe(List.of(problems), Instant.EPOCH.plus(elapsed), elapsed.toNanos());
      outbox = tracker.update(outbox, OPS);
      elapsed = elapsed.plusSeconds(10);
    }
  }

  @Test
  void problemMustLastWithoutInterruption() {
    see(110, LOOP);
    see(10);
    see(120, LOOP);
    assertEquals(0, outbox.getAlertsCount());
    see(10, LOOP);
    assertEquals(LOOP, outbox.getAlerts(0).getProblem());
  }

  @Test
  void briefRecoveryOrANewLeaderSendsNothingAgain() {
    see(130, LOOP);
    AlertOutbox sent = afterDelivery(200);
    outbox = sent;
    see(20);
    see(200, LOOP);
    tracker = new ProblemTracker();
    see(20);
    see(200, LOOP);
    assertEquals(sent, outbox);
  }

  @Test
  void endStaysInTheOutboxUntilItIsAccepted() {
    see(130, LOOP);
    see(30);
    outbox = afterDelivery(429);
    see(600);
    assertTrue(outbox.getAlerts(0).hasEndedAt());
    assertEquals(AlertOutbox.getDefaultInstance(), afterDelivery(200));
  }

  @Test
  void effectsAreListedUnderTheirNode() {
    see(
        600,
        problem(ProblemKind.NODE_DOWN, "a").build(),
        problem(ProblemKind.TASKS_WAITING, "db").setCausedBy("node/a").build());
    assertEquals(
        List.of(List.of("db")),
        outbox.getAlertsList().stream().map(Alert::getEffectsList).toList());
  }

  @Test
  void adviceAndTheReceiversOwnFailureAreNotSent() {
    see(
        600,
        problem(ProblemKind.TWO_MANAGERS, "").build(),
        problem(ProblemKind.ALERT_DELIVERY_FAILED, "ops").build());
    assertEquals(0, outbox.getAlertsCount());
  }

  @Test
  void fullOutboxStillTakesACriticalProblem() {
    see(
        20,
        IntStream.rangeClosed(0, 500)
            .mapToObj(i ->
                problem(i < 500 ? ProblemKind.RUN_FAILED : ProblemKind.VOLUME_DATA_MISSING, "n" + i)
                    .build())
            .toArray(Problem[]::new));
    assertEquals(
        "volume/n500", outbox.getAlerts(ProblemTracker.ALERTS_MAX).getProblem().getObject());
  }

  @Test
  void taskOutputIsNotSent() {
    see(
        130,
        LOOP.toBuilder()
            .setSummary("0 of 1 tasks running (the last health check exited with code 1: secret)")
            .build());
    String summary = outbox.getAlerts(0).getProblem().getSummary();
    assertTrue(summary.endsWith("code 1 (hidden)"), summary);
  }

  private AlertOutbox afterDelivery(int status) {
    return new AlertDelivery()
        .after(outbox, outbox.getAlertsList(), AlertDelivery.Response.of(status, Duration.ZERO), 0);
  }
}
