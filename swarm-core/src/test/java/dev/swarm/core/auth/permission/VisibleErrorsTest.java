package dev.swarm.core.auth.permission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.model.HealthCheckError;
import dev.swarm.core.model.Interruption;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskReason;
import dev.swarm.core.model.TaskStatus;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class VisibleErrorsTest {
  private static final String QUOTING = "the deploy failed: task web.1 on node a: ";

  private static String sample(TaskPhrase phrase) {
    return phrase
        .template()
        .replace("{number}", "3")
        .replace("{time}", "12:00:05 UTC")
        .replace("{word}", "web.1")
        .replace("{text}", "some words");
  }

  private static void assertShown(String expected, String error) {
    assertEquals(expected, VisibleErrors.ofTask(error));
    assertEquals(QUOTING + expected, VisibleErrors.in(QUOTING + error));
  }

  @ParameterizedTest
  @EnumSource
  void everyPhraseIsShownUpToItsHiddenPart(TaskPhrase phrase) {
    assertShown(
        sample(phrase).replaceFirst(":? \\{hidden}", " (hidden)"),
        sample(phrase).replace("{hidden}", "run 'swarm join --token private'"));
  }

  @ParameterizedTest
  @EnumSource
  void unknownTextAfterAPhraseIsHidden(TaskPhrase phrase) {
    String error =
        sample(phrase) + (phrase.template().endsWith("{text}") ? "\n" : ": ") + "private";
    assertFalse(VisibleErrors.ofTask(error).contains("private"));
    assertFalse(VisibleErrors.in(QUOTING + error).contains("private"));
  }

  @ParameterizedTest
  @EnumSource
  void healthCheckOutputThatResemblesAPhraseIsHidden(TaskPhrase phrase) {
    assertShown(
        "dockerexec: unhealthy container: the last health check exited with code 1 (hidden)",
        HealthCheckError.of(1, sample(phrase)));
  }

  @ParameterizedTest
  @EnumSource
  void everyReasonIsShown(TaskReason.Plain reason) {
    String error =
        switch (reason) {
          case NONE -> "";
          case AWAITS_VOLUME -> TaskPhrase.AWAITS_VOLUME.text("a");
          case AWAITS_CLUSTER_VOLUME -> TaskPhrase.CLUSTER_VOLUME.text("a is paused");
          case MOUNT_FAILED -> TaskReason.MOUNT_FAILED_PREFIX + "a";
          case AWAITS_PROXY -> TaskReason.AWAITS_PROXY_ERROR;
          case AWAITS_PORT -> TaskPhrase.AWAITS_PORT.text(80);
          case NO_ADDRESS -> TaskStatus.NO_ADDRESS;
          case CONVERTING -> TaskReason.CONVERTING_ERROR;
          case REBOOTED -> TaskReason.REBOOTED_ERROR;
          case UNCONFIRMED -> TaskReason.UNCONFIRMED_ERROR;
          case UNHEALTHY -> HealthCheckError.of(-1, "");
          case STOP_FAILED -> "cannot stop container";
          case NODE_STOPPED -> Interruption.ENGINE_SHUTDOWN.error();
          case AWAITS_OWNER -> TaskPhrase.AWAITS_OWNER.text("vpn, which does not exist");
          case OWNER_ENDED -> TaskPhrase.OWNER_ENDED.text();
          case OUTCOME_UNKNOWN -> TaskPhrase.JOB_EXITED_UNOBSERVED.text();
          case HANDED_OVER -> TaskReason.HANDED_OVER_ERROR;
          case OTHER -> Interruption.SIGNAL.error();
        };
    assertEquals(reason, TaskReason.of(error));
    assertShown(error, error);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "the node has rebooted and has not yet reported how the task ended",
        "no manager answered this node for 30 s, so the task was stopped, as the service's label"
            + " dev.swarm.on-disconnect requires",
        "next try at 2027-01-02 03:04 UTC, after 5 consecutive failures",
        "node down: waiting for a (--reschedule-after never)",
        "task: non-zero exit (1): a process was OOM-killed (no memory limit; the node ran out of"
            + " memory)"
      })
  void theErrorsOfReleasedVersionsAreShown(String error) {
    assertShown(error, error);
  }
}
