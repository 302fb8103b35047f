package dev.swarm.core.report.health;

import dev.swarm.core.model.AlertReceiver;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.model.NodeCondition.Kind;
import dev.swarm.core.model.spec.AdviceLabels;
import dev.swarm.core.model.spec.ImagePrunePolicy;
import dev.swarm.core.model.spec.ImagePrunePolicy.Setting;
import dev.swarm.core.model.spec.UpgradePin;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.Problem;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.NodeRole;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the precautions that a swarm lacks. Advice is not a problem: it changes no status and
 * causes no alert.
 */
public final class Advice {
  private Advice() {}

  /** Returns the advice that was not dismissed. */
  public static List<Problem> of(Snapshot state) {
    if (state.cluster().isEmpty()) {
      return List.of();
    }
    Cluster swarm = state.cluster().get();
    ClusterSpec spec = swarm.object().getSpec();
    List<Problem> advice = new ArrayList<>();
    if (LastBackup.of(state).isEmpty()) {
      advice.add(
          advice(
              ProblemKind.NO_BACKUP,
              "the swarm has no backup",
              "to back up its state and data every night, run 'swarm backup enable"
                  + " REPOSITORY --recovery-file FILE'"));
    }
    if (state.table(StoredKinds.ALERT_RECEIVERS).stream().allMatch(AlertReceiver::isHeartbeat)) {
      advice.add(
          advice(
              ProblemKind.NO_ALERT_RECEIVER,
              "problems cause no alerts",
              "to add a receiver, run 'swarm alert add NAME URL'"));
    }
    if (ImagePrunePolicy.logLimit(spec.getAnnotations()).isEmpty()
        && spec.getTaskDefaults().getLogDriver().equals(Driver.getDefaultInstance())) {
      advice.add(
          advice(
              ProblemKind.LOGS_UNLIMITED,
              "a task's logs can fill its node's disk",
              "to limit them, " + command(Setting.LOG_LIMIT)));
    }
    if (!swarm.imagePrunePolicy().isOn()) {
      advice.add(
          advice(
              ProblemKind.IMAGE_PRUNING_OFF,
              "unused images can fill a node's disk",
              "to turn on image clean-up, " + command(Setting.THRESHOLD)));
    }
    if (state.nodes().stream().filter(node -> node.role() == NodeRole.MANAGER).count() == 2) {
      advice.add(
          advice(
              ProblemKind.TWO_MANAGERS,
              "the swarm has two managers and loses its quorum if either fails, so it is no safer"
                  + " than with one",
              "add a third (see 'swarm join-token manager') or demote one"));
    }
    UpgradePin.of(spec.getAnnotations())
        .filter(pin -> pin.level() == swarm.object().getFeatureLevelMax())
        .ifPresent(pin ->
            advice.add(
                advice(
                    ProblemKind.UPGRADE_UNFINISHED,
                    "the upgrade from version %s is unfinished, so the feature level stays at %d"
                        .formatted(pin.from(), pin.level()),
                    "when you no longer need to return to that version, run 'swarm upgrade"
                        + " --finish'")));
    foreignAddress(state).ifPresent(advice::add);
    advice.removeIf(one -> AdviceLabels.isDismissed(one.getKind(), spec.getAnnotations()));
    return advice;
  }

  /** Names only one node, because a whole swarm may be behind NAT. */
  private static Optional<Problem> foreignAddress(Snapshot state) {
    return state.nodes().stream()
        .filter(node -> !node.isDown())
        .filter(node -> Kind.ADDRESS_NOT_LOCAL.isReportedBy(node.description().getEngine()))
        .sorted(Comparator.comparing(Node::name))
        .flatMap(node ->
            NodeCondition.of(node.description().getEngine()).stream()
                .filter(condition -> condition.kind() == Kind.ADDRESS_NOT_LOCAL)
                .map(
                    condition -> ForeignAddress.summary("node " + node.name(), condition.detail())))
        .findFirst()
        .map(summary -> advice(ProblemKind.ADDRESS_NOT_LOCAL, summary, ForeignAddress.remedy()));
  }

  private static String command(Setting setting) {
    return "run 'swarm update --%s %s'".formatted(setting.flag(), setting.initial());
  }

  private static Problem advice(ProblemKind kind, String summary, String remedy) {
    return Problem.newBuilder()
        .setKind(kind.id())
        .setObject(kind.object(""))
        .setSeverity(kind.severity())
        .setSummary(summary)
        .setRemedy(remedy)
        .build();
  }
}
