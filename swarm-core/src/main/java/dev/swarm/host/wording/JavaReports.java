package dev.swarm.host.wording;

import dev.swarm.core.auth.permission.VisibleErrors;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.health.HealthReport;
import dev.swarm.v1.Alert;
import dev.swarm.v1.ListRunsResponse;
import dev.swarm.v1.Problem;
import docker.swarmkit.v1.Task;
import java.util.List;

/** Applies {@link JavaWording} to health reports, alerts and the errors of tasks. */
public final class JavaReports {
  private JavaReports() {}

  public static HealthReport of(HealthReport report) {
    return new HealthReport(report.status(), report.quorum(), JavaWording.of(report.problems()));
  }

  public static Diagnosis of(Diagnosis diagnosis) {
    return new Diagnosis(of(diagnosis.report()), of(diagnosis.problems()), diagnosis.lastBackup());
  }

  public static List<Problem> of(List<Problem> problems) {
    return problems.stream().map(JavaReports::of).toList();
  }

  /** Rewords the part of a task's error that Swarm wrote, and keeps the task's own text. */
  public static String ofTaskError(String error) {
    int own = error.isEmpty() ? 0 : VisibleErrors.lengthOfOwnPhrases(error);
    return JavaWording.of(error.substring(0, own)) + error.substring(own);
  }

  public static Task of(Task task) {
    String error = ofTaskError(task.getStatus().getErr());
    return error.equals(task.getStatus().getErr())
        ? task
        : task.toBuilder().setStatus(task.getStatus().toBuilder().setErr(error)).build();
  }

  /** A run's message quotes the error of its task. */
  public static ListRunsResponse of(ListRunsResponse runs) {
    ListRunsResponse.Builder worded = runs.toBuilder();
    worded.getRunsBuilderList().forEach(run -> run.setMessage(JavaWording.of(run.getMessage())));
    return worded.build();
  }

  public static Alert of(Alert alert) {
    return alert.toBuilder()
        .setProblem(of(alert.getProblem()))
        .clearEffects()
        .addAllEffects(JavaWording.of(alert.getEffectsList()))
        .build();
  }

  private static Problem of(Problem problem) {
    return problem.toBuilder()
        .setSummary(JavaWording.of(problem.getSummary()))
        .setRemedy(JavaWording.of(problem.getRemedy()))
        .build();
  }
}
