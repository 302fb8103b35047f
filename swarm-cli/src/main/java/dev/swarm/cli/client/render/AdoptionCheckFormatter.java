package dev.swarm.cli.client.render;

import static dev.swarm.cli.client.render.ReportTextBuilder.count;

import dev.swarm.cli.json.AdoptionBodies.Preview;
import dev.swarm.core.loop.adopt.AdoptionReport.AffectedService;
import dev.swarm.core.loop.adopt.AdoptionReport.Finding;
import dev.swarm.core.loop.adopt.AdoptionReport.Imported;
import dev.swarm.core.loop.adopt.AdoptionReport.Procedure;
import dev.swarm.core.loop.adopt.AdoptionReport.Restart;
import dev.swarm.core.loop.adopt.AdoptionReport.Step;
import dev.swarm.core.loop.adopt.AnonymousDataCheck;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Formats the report of {@code swarm adopt --check}. */
public final class AdoptionCheckFormatter {
  /** A spec does not show the volumes that its image declares, so this names no service. */
  static final String ANONYMOUS_VOLUMES =
      "Global services, jobs and services with several replicas get new anonymous volumes when"
          + " their tasks restart or move.";

  static final String LATER_ANONYMOUS_VOLUMES =
      "After the adoption, a single replica keeps such volumes and waits for them, unless it has"
          + " the label dev.swarm.keep-anonymous-volumes=false.";

  private static final int NAMES_MAX = 8;
  private static final String RESOLVE =
      "Next steps: resolve the problems above, and run this check again.";

  private final ReportTextBuilder out = new ReportTextBuilder("swarm adopt --check --format json");
  private final Preview preview;

  private AdoptionCheckFormatter(Preview preview) {
    this.preview = preview;
  }

  /**
   * Returns the whole report.
   *
   * @param repeatFrom whether the user named the directory, so that the next steps must too
   * @param leavesVolumes whether the user accepts the loss of a worker's anonymous volumes
   */
  public static String render(Preview preview, boolean repeatFrom, boolean leavesVolumes) {
    return new AdoptionCheckFormatter(preview).report(repeatFrom, leavesVolumes);
  }

  /** Returns the obstacles that say which data a stop of a worker's Docker Engine would delete. */
  public static List<String> dataLosses(Preview preview) {
    return preview.obstacles().stream().filter(AnonymousDataCheck::isDataLoss).toList();
  }

  /** Returns a summary and the one command. Empty if that command does not apply. */
  public static Optional<String> overview(Preview preview) {
    if (preview.source().isWorker() || !preview.dockerRunning()) {
      return Optional.empty();
    }
    return Optional.of(new AdoptionCheckFormatter(preview).overview());
  }

  /** Returns what the user must know to confirm an adoption that is ready to run. */
  public static String summary(Preview preview) {
    AdoptionCheckFormatter formatter = new AdoptionCheckFormatter(preview);
    formatter.heading();
    formatter.effects("");
    return formatter
        .out
        .paragraph(
            "Docker's state moves to %s, and stays there until 'swarm adopt --finish'."
                .formatted(preview.source().setAside()))
        .toString();
  }

  /** Returns the error message for an adoption that is not ready to run. */
  public static String rejection(Preview preview) {
    AdoptionCheckFormatter formatter = new AdoptionCheckFormatter(preview);
    ReportTextBuilder out = formatter.out;
    if (!preview.supported()) {
      out.section("cannot adopt this swarm:", preview.report().blockers(), formatter::finding);
    } else if (preview.report().refusal().isPresent()) {
      // The obstacles would advise stopping Docker, which the demotions still need.
      out.line(preview.report().refusal().get());
    } else {
      out.section("cannot adopt " + preview.source().from() + ":", preview.obstacles());
    }
    return out + "Nothing was changed.";
  }

  private String overview() {
    heading();
    out.section("Cannot be adopted:", preview.report().blockers(), this::finding);
    effects(preview.report().managers().size() > 1 ? " in the first step of an adoption" : "");
    List<String> affected =
        preview.report().affected().stream().map(AffectedService::service).toList();
    if (!affected.isEmpty()) {
      out.paragraph(
          "Services that depend on a manager, and that --cluster keeps running: "
              + ReportTextBuilder.names(affected, NAMES_MAX));
    }
    if (!preview.supported()) {
      return out.paragraph(RESOLVE).toString();
    }
    return out.paragraph(
            "To adopt the whole swarm, run this command. It shows its plan, and asks first:")
        .line("    swarm adopt --cluster")
        .line("'swarm adopt --check --steps' prints the manual procedure.")
        .toString();
  }

  private String report(boolean repeatFrom, boolean leavesVolumes) {
    heading();
    out.section(
        "Affected by demoting the other managers:", preview.report().affected(), this::affected);
    out.section("Cannot be adopted:", preview.report().blockers(), this::finding);
    effects(preview.report().procedures().size() > 1 ? " (option 1)" : "");
    if (!preview.supported()) {
      return out.paragraph(RESOLVE).toString();
    }
    out.section("Before 'swarm adopt' can run:", preview.obstacles());
    if (!leavesVolumes && !dataLosses(preview).isEmpty()) {
      // Already the first step, a drain, would start the tasks without their data.
      return out.paragraph(RESOLVE).toString();
    }
    if (preview.source().isWorker()) {
      workerSteps(conversion(repeatFrom, leavesVolumes));
    } else {
      procedures(preview.report().procedures());
    }
    return out.toString();
  }

  private void heading() {
    out.line(
        "Docker swarm %s, read from %s"
            .formatted(preview.source().clusterId(), preview.source().from()));
    if (preview.source().isWorker()) {
      out.line("This node (%s) is a worker.".formatted(preview.source().nodeId()));
      return;
    }
    int managers = preview.report().managers().size();
    out.line(
        "This node, %s (%s), is %s at %s.%s"
            .formatted(
                preview.report().hostname(),
                preview.source().nodeId(),
                managers > 1 ? "one of " + managers + " managers," : "the only manager,",
                preview.source().addr(),
                preview.report().autolock() ? " The swarm is autolocked." : ""));
  }

  private void effects(String option) {
    if (preview.source().isWorker()) {
      out.paragraph("The node keeps its ID, labels and named volumes.")
          .line("Stopping Docker stops its containers. Tasks that stay assigned to it restart.")
          .line("If the node goes Down meanwhile, replicas may move without their volumes.")
          .line(ANONYMOUS_VOLUMES);
      return;
    }
    Imported imported = preview.report().imported();
    out.paragraph("Would be imported:")
        .line(
            "  %s, %s, %s (%d running), %s, %s, %s"
                .formatted(
                    count(imported.nodes(), "node"),
                    count(imported.services(), "service"),
                    count(imported.tasks(), "task"),
                    imported.runningTasks(),
                    count(imported.networks(), "network"),
                    count(imported.secrets(), "secret"),
                    count(imported.configs(), "config")));
    restarts(preview.report().restarts(), option);
    out.section("Warnings:", preview.report().warnings(), this::finding);
    if (imported.services() > 0) {
      out.paragraph(ANONYMOUS_VOLUMES).line(LATER_ANONYMOUS_VOLUMES);
    }
  }

  private void restarts(List<Restart> restarts, String option) {
    if (restarts.isEmpty()) {
      out.paragraph("No task would restart.");
    }
    Map<String, List<String>> groups = new LinkedHashMap<>();
    for (Restart restart : restarts) {
      String node = restart.node();
      groups
          .computeIfAbsent(
              (node.isEmpty() ? "" : " on " + node) + ": " + restart.reason(),
              _ -> new ArrayList<>())
          .add(restart.task());
    }
    out.section(
        "Tasks that would restart" + option + ":",
        List.copyOf(groups.entrySet()),
        group -> out.item(ReportTextBuilder.names(group.getValue(), NAMES_MAX) + group.getKey()));
  }

  private void affected(AffectedService service) {
    out.item(service.service() + ": " + service.message());
    steps(4, service.steps());
  }

  private void finding(Finding finding) {
    String subject = finding.subject();
    out.item((subject.isEmpty() ? "" : subject + ": ") + finding.message());
    if (!finding.remedy().isEmpty()) {
      out.line("    " + finding.remedy());
    }
  }

  private void procedures(List<Procedure> procedures) {
    for (int i = 0; i < procedures.size(); i++) {
      Procedure procedure = procedures.get(i);
      String option = procedures.size() == 1 ? "" : ", option " + (i + 1);
      out.paragraph("Next steps" + option + ": " + procedure.title())
          .line("  " + procedure.summary());
      steps(2, procedure.steps());
    }
  }

  private void steps(int indent, List<Step> steps) {
    int number = 0;
    for (Step step : steps) {
      String host = step.host();
      out.step(
          indent,
          ++number,
          (host.isEmpty() ? "" : "On " + host + ": ") + step.text(),
          step.commands());
    }
  }

  private List<String> conversion(boolean repeatFrom, boolean leavesVolumes) {
    if (preview.dockerRunning()) {
      return List.of("swarm adopt --restart-docker" + (leavesVolumes ? " --leave-volumes" : ""));
    }
    String directory = preview.source().from().replace("'", "'\\''");
    String from = repeatFrom ? " --from '" + directory + "'" : "";
    return List.of("swarm adopt --yes" + from, AdoptionStatusFormatter.START_DOCKER);
  }

  private void workerSteps(List<String> conversion) {
    String node = preview.source().nodeId();
    out.paragraph("Next steps:")
        .step(
            2,
            1,
            "If the managers run the Swarm daemon, drain this node on a manager, so that no"
                + " requests fail.",
            List.of("swarm node drain --stop-pinned --wait " + node))
        .step(2, 2, "Convert this node.", conversion)
        .step(
            2,
            3,
            "If you drained the node, activate it on a manager.",
            List.of("swarm node update --availability active " + node));
  }
}
