package dev.swarm.cli.client.render;

import dev.swarm.cli.json.AdoptionBodies.Preview;
import dev.swarm.core.loop.adopt.ClusterFacts;
import dev.swarm.core.loop.adopt.ClusterFacts.Host;
import dev.swarm.core.loop.adopt.ClusterForecast;
import dev.swarm.core.loop.adopt.ClusterRecord;
import dev.swarm.core.loop.adopt.ClusterRecord.Machine;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeSpec.Availability;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Formats the plan and the results of {@code swarm adopt --cluster}. */
public final class ClusterAdoptionFormatter {
  private static final String COMMAND = "swarm adopt --cluster";
  private static final int NAMES_MAX = 10;

  private ClusterAdoptionFormatter() {}

  /** Returns the plan. {@code preview} is empty if the adoption has already begun. */
  public static String plan(Optional<Preview> preview, ClusterForecast forecast) {
    ReportTextBuilder out = report().paragraph("Plan:");
    for (int i = 0; i < forecast.steps().size(); i++) {
      out.step(2, i + 1, forecast.steps().get(i), List.of());
    }
    // The operator confirms these lists, so they are never shortened.
    list(out, "Tasks that restart:", forecast.restarts());
    list(
        out,
        "Warnings:",
        Stream.concat(
                preview.stream()
                    .flatMap(one -> one.report().warnings().stream())
                    .map(one -> "%s: %s. %s".formatted(one.subject(), one.message(), one.remedy())),
                forecast.warnings().stream())
            .toList());
    out.paragraph(AdoptionCheckFormatter.ANONYMOUS_VOLUMES)
        .line(AdoptionCheckFormatter.LATER_ANONYMOUS_VOLUMES);
    return "\n"
        + out.paragraph("Docker's state stays on each machine until '" + COMMAND + " --finish'.");
  }

  public static String rejection(List<String> problems) {
    return list(report(), "cannot continue:", problems) + "Nothing was changed.";
  }

  public static String adopted(ClusterRecord record, ClusterFacts facts) {
    return machines(report().line("Swarm adopted."), record, facts)
        .paragraph("Next steps:")
        .step(
            2,
            1,
            "Point the docker CLI at the new managers.",
            List.of("export DOCKER_HOST=unix:///var/run/swarm.sock"))
        .step(
            2,
            2,
            "Check the swarm. If something is wrong, '" + COMMAND + " --revert' returns to Docker.",
            List.of("swarm health"))
        .step(
            2,
            3,
            "When you no longer need to revert, delete Docker's state, which holds every secret.",
            List.of(COMMAND + " --finish"))
        .toString();
  }

  public static String beforeRevert(ClusterRecord record, ClusterFacts facts) {
    List<String> converted =
        record.machines().stream().filter(facts::isConverted).map(Machine::name).toList();
    return converted.isEmpty()
        ? "No machine is converted. The revert restores the managers, constraints and labels.\n"
        : report()
            .line(
                "Docker Engine restarts on %s, one at a time."
                    .formatted(ReportTextBuilder.names(converted, NAMES_MAX)))
            .line(
                "Docker's manager then replaces all tasks that have started since the adoption, so"
                    + " services can be unavailable for a minute.")
            .toString();
  }

  public static String finished(ClusterRecord record, ClusterFacts facts) {
    ReportTextBuilder out = report().line("Adoption finished: Docker's state is deleted.");
    facts
        .node(record.first())
        .filter(_ -> record.first().isSpare())
        .ifPresent(node ->
            out.line(
                "To release the spare machine, run 'swarm leave' on it, and then 'swarm node rm %s'."
                    .formatted(node.getId())));
    return out.toString();
  }

  /** Returns each machine's state, and how to continue. */
  public static String status(ClusterRecord record, ClusterFacts facts, List<String> failures) {
    ReportTextBuilder out = machines(report(), record, facts);
    if (facts.nodes().isEmpty()) {
      out.line("No manager responds.");
    }
    String advice = advice(record);
    return list(out, "Errors:", failures)
        .paragraph(Character.toUpperCase(advice.charAt(0)) + advice.substring(1) + ".")
        .toString();
  }

  public static String advice(ClusterRecord record) {
    return switch (record.stage()) {
      case ClusterRecord.ADOPTING ->
          "the adoption is incomplete: run '%s' to continue, or add --revert".formatted(COMMAND);
      case ClusterRecord.REVERTING ->
          "the revert is incomplete: run '%s --revert' to continue".formatted(COMMAND);
      case ClusterRecord.FINISHING ->
          "Docker's state is partly deleted: run '%s --finish' to continue".formatted(COMMAND);
      default -> "the swarm is adopted: run '%s' with --finish or --revert".formatted(COMMAND);
    };
  }

  private static ReportTextBuilder machines(
      ReportTextBuilder out, ClusterRecord record, ClusterFacts facts) {
    return list(
        out,
        "Machines:",
        record.machines().stream()
            .map(machine -> machine.name() + ": " + state(machine, facts))
            .toList());
  }

  private static String state(Machine machine, ClusterFacts facts) {
    List<String> words = new ArrayList<>();
    words.add(facts.host(machine).map(ClusterAdoptionFormatter::state).orElse("unreachable"));
    Optional<Node> node = facts.node(machine);
    node.ifPresent(one -> words.add(one.hasManagerStatus() ? "manager" : "worker"));
    node.filter(one -> !ClusterFacts.isReady(one)).ifPresent(_ -> words.add("not Ready"));
    node.filter(one -> one.getSpec().getAvailability() == Availability.DRAIN)
        .ifPresent(_ -> words.add("drained"));
    if (facts.isRemoved(machine)) {
      words.add("removed from the swarm");
    }
    return String.join(", ", words);
  }

  private static String state(Host host) {
    String daemon =
        switch (host.phase()) {
          case NONE ->
              host.engine() == ClusterFacts.Engine.INACTIVE ? "in no swarm" : "Docker's swarm mode";
          case WAITING, ADOPTED -> "Swarm daemon";
          case FINISHED -> "Swarm daemon, Docker's state deleted";
          case INTERRUPTED, LEFT, REVERTING, FINISHING ->
              "adoption " + host.phase().name().toLowerCase(Locale.ROOT);
        };
    return daemon
        + (host.engine() == ClusterFacts.Engine.STOPPED ? ", Docker Engine stopped" : "")
        + (host.locked() ? ", locked" : "");
  }

  private static ReportTextBuilder list(ReportTextBuilder out, String title, List<String> items) {
    if (!items.isEmpty()) {
      out.paragraph(title);
      items.forEach(out::item);
    }
    return out;
  }

  private static ReportTextBuilder report() {
    return new ReportTextBuilder(COMMAND + " --status");
  }
}
