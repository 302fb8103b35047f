package dev.swarm.cli.e2e.fleet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/** Prints measurements to the console and appends them to a file. */
final class FleetReport {
  /** The largest allowed growth of a cost per agent or per task in the larger cluster. */
  private static final double SCALE_RATIO_MAX = 1.5;

  private static final double NO_REQUIREMENT = Double.NaN;

  private final Path file;

  FleetReport(Path directory) throws IOException {
    file = Files.createDirectories(directory).resolve("report.txt");
    Files.writeString(file, "");
  }

  void startRun(String name, FleetLoad load) {
    print("\n== " + name + ": " + load);
    print(
        "step        wall s    CPU s   RSS MB  generator CPU s  sessions lost  started  stopped "
            + " network MB");
  }

  void medians(String name, RunResult medians) {
    startRun(name + ", medians", medians.load());
    medians.steps().forEach(this::step);
  }

  void step(FleetStep step, StepResult result) {
    print(
        String.format(
            Locale.ROOT,
            "%-9s %8.2f %8.2f %8.0f %16.2f %14d %8d %8d %11.1f",
            step.label(),
            result.seconds(),
            result.cpuSeconds(),
            result.residentMegabytes(),
            result.generatorCpuSeconds(),
            result.sessionsLost(),
            result.tasksStarted(),
            result.tasksStopped(),
            result.networkMegabytes()));
    if (result.heartbeatsRepeated() > 0) {
      note(result.heartbeatsRepeated() + " late heartbeats were repeated on a new connection");
    }
  }

  void note(String text) {
    print("          " + text);
  }

  void compareWithDocker(RunResult swarm, RunResult docker) {
    Comparison table = new Comparison(swarm, docker, "Swarm", "Docker");
    table.row("Join, CPU s", of(FleetStep.JOIN, StepResult::cpuSeconds), 1.2);
    table.row("Idle, % of a core", of(FleetStep.IDLE, StepResult::percentOfCore), 1);
    table.row("Tasks to Running, s", of(FleetStep.TASKS, StepResult::seconds), NO_REQUIREMENT);
    table.row("Tasks to Running, CPU s", of(FleetStep.TASKS, StepResult::cpuSeconds), 0.06);
    table.row("GET /tasks, s", of(FleetStep.LIST, StepResult::seconds), 0.7);
    table.row("Rolling update, s", of(FleetStep.UPDATE, StepResult::seconds), NO_REQUIREMENT);
    table.row("Rolling update, CPU s", of(FleetStep.UPDATE, StepResult::cpuSeconds), 0.1);
    table.row("RSS after that, MB", of(FleetStep.UPDATE, StepResult::residentMegabytes), 0.5);
    table.row("Restart, s", of(FleetStep.RESTART, StepResult::seconds), 0.7);
    table.row("Failure detection, s", of(FleetStep.DETECT, StepResult::seconds), NO_REQUIREMENT);
  }

  void compareWithOther(RunResult swarm, RunResult other) {
    Comparison table = new Comparison(swarm, other, "this", "other");
    for (FleetStep step : swarm.steps().keySet()) {
      table.row(step.label() + ", s", of(step, StepResult::seconds), NO_REQUIREMENT);
      table.row(step.label() + ", CPU s", of(step, StepResult::cpuSeconds), NO_REQUIREMENT);
      table.row(step.label() + ", RSS MB", of(step, StepResult::residentMegabytes), NO_REQUIREMENT);
      if (swarm.load().overlay()) {
        table.row(
            step.label() + ", network MB", of(step, StepResult::networkMegabytes), NO_REQUIREMENT);
      }
    }
  }

  void compareProjects(RunResult many, RunResult few) {
    Comparison table =
        new Comparison(many, few, "" + many.load().services(), "" + few.load().services());
    table.row(
        "Deploy, CPU ms per project",
        perTask(of(FleetStep.DEPLOY, StepResult::cpuSeconds)),
        NO_REQUIREMENT);
    table.row(
        "One task's restart, CPU ms",
        of(FleetStep.CRASH, step -> 1000 * step.cpuSeconds() / FleetRun.CRASHES_PER_SAMPLE),
        SCALE_RATIO_MAX);
  }

  void compareSizes(RunResult large, RunResult small) {
    Comparison table =
        new Comparison(large, small, "" + large.load().agents(), "" + small.load().agents());
    table.row(
        "Join, CPU ms per agent",
        perAgent(of(FleetStep.JOIN, StepResult::cpuSeconds)),
        SCALE_RATIO_MAX);
    table.row(
        "Idle, CPU ms/s per agent",
        perAgent(of(FleetStep.IDLE, step -> step.cpuSeconds() / step.seconds())),
        SCALE_RATIO_MAX);
    table.row("Memory, kB per agent", perAgent(FleetReport::agentMegabytes), SCALE_RATIO_MAX);
    table.row(
        "Start, CPU ms per task",
        perTask(of(FleetStep.TASKS, StepResult::cpuSeconds)),
        SCALE_RATIO_MAX);
    table.row("Memory, kB per task", perTask(FleetReport::taskMegabytes), SCALE_RATIO_MAX);
    table.row("Failure detection, s", of(FleetStep.DETECT, StepResult::seconds), NO_REQUIREMENT);
  }

  private static Optional<Double> agentMegabytes(RunResult run) {
    return run.step(FleetStep.JOIN).map(step -> step.residentMegabytes() - run.initialMegabytes());
  }

  private static Optional<Double> taskMegabytes(RunResult run) {
    return run.step(FleetStep.TASKS)
        .flatMap(after ->
            run.step(FleetStep.JOIN)
                .map(before -> after.residentMegabytes() - before.residentMegabytes()));
  }

  private interface Metric {
    Optional<Double> in(RunResult run);
  }

  private static Metric of(FleetStep step, Function<StepResult, Double> value) {
    return run -> run.step(step).map(value);
  }

  /** Divides a total by the number of agents, and converts seconds to ms or megabytes to kB. */
  private static Metric perAgent(Metric total) {
    return run -> total.in(run).map(value -> 1000 * value / run.load().agents());
  }

  /** Divides a total by the number of tasks, and converts seconds to ms or megabytes to kB. */
  private static Metric perTask(Metric total) {
    return run -> total.in(run).map(value -> 1000 * value / run.load().tasks());
  }

  private final class Comparison {
    private final RunResult run;
    private final RunResult reference;

    Comparison(RunResult run, RunResult reference, String runName, String referenceName) {
      this.run = run;
      this.reference = reference;
      print("\n%-26s %9s %9s %7s  required".formatted("", runName, referenceName, "ratio"));
    }

    void row(String name, Metric metric, double ratioMax) {
      if (metric.in(run).isEmpty() || metric.in(reference).isEmpty()) {
        return;
      }
      double value = metric.in(run).orElseThrow();
      double referenceValue = metric.in(reference).orElseThrow();
      double ratio = value / referenceValue;
      String verdict =
          Double.isNaN(ratioMax) ? "" : "  <= " + ratioMax + (ratio <= ratioMax ? "" : "  MISSED");
      print(
          String.format(
              Locale.ROOT,
              "%-26s %9.2f %9.2f %7.3f%s",
              name,
              value,
              referenceValue,
              ratio,
              verdict));
    }
  }

  @SuppressWarnings("SystemOut")
  private void print(String line) {
    System.out.println(line);
    try {
      Files.writeString(file, line + "\n", StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
