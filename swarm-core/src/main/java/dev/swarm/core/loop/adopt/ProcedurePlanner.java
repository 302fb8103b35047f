package dev.swarm.core.loop.adopt;

import dev.swarm.core.loop.adopt.AdoptionReport.AffectedService;
import dev.swarm.core.loop.adopt.AdoptionReport.Procedure;
import dev.swarm.core.loop.adopt.AdoptionReport.Step;
import dev.swarm.core.model.Node;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes the operator's next steps for one swarm.
 *
 * @param address the {@code host:port} of this manager
 */
record ProcedurePlanner(AdoptionScope scope, String address, List<AffectedService> affected) {
  private static final int ADDED_MANAGERS = 2;
  private static final String SPARE = "the spare machine";
  private static final String SWITCH = "swarm adopt --restart-docker";
  private static final String FINISH = "swarm adopt --finish";
  private static final String START_DOCKER = "systemctl start docker";

  List<Procedure> plan() {
    boolean isSpare = scope.self().isDrained() && scope.localTasks().isEmpty();
    return scope.offersSpareMachine() && !isSpare
        ? List.of(inPlace(), spareMachine())
        : List.of(inPlace());
  }

  private Procedure inPlace() {
    String here = scope.self().name();
    AdoptionFacts facts = scope.facts();
    String from = facts.defaultDirectory() ? "" : " --from " + ShellWords.quote(facts.directory());
    boolean demotes = !scope.otherManagers().isEmpty();
    List<Step> steps = new ArrayList<>();
    if (demotes) {
      prepare(steps);
      demote(here, scope.otherManagers(), from, steps);
    }
    if (demotes || facts.dockerRunning()) {
      adoptRunning(here, steps);
    } else {
      adoptStopped(here, from, facts.hasEngine(), steps);
    }
    verify(here, steps);
    complete(here, !scope.keepsLocalTasks(), scope.otherManagers(), steps);

    int tasks = scope.localTasks().size();
    String effect;
    if (tasks == 0) {
      effect = "%s runs no tasks, so stopping its Docker Engine restarts none.".formatted(here);
    } else {
      effect =
          "%d task%s on %s restart%s%s"
              .formatted(
                  tasks,
                  tasks == 1 ? "" : "s",
                  here,
                  tasks == 1 ? "s" : "",
                  scope.keepsLocalTasks()
                      ? ", with the same volumes and addresses."
                      : " on other nodes, because this node is drained.");
    }
    return new Procedure("in-place", "Adopt the swarm on " + here, effect, steps);
  }

  private Procedure spareMachine() {
    List<Step> steps = new ArrayList<>();
    prepare(steps);
    steps.add(
        new Step(
            scope.self().name(),
            "Show the manager join token.",
            List.of("docker swarm join-token --quiet manager")));
    steps.add(
        new Step(
            SPARE,
            "Install Swarm, and a Docker Engine at least as new as that of every manager. Join as a"
                + " drained manager, with the token in place of TOKEN.",
            List.of(
                "docker swarm join --availability drain --token TOKEN "
                    + ShellWords.quote(address))));
    demote(SPARE, scope.managers(), "", steps);
    steps.add(
        new Step(
            "every other node",
            "Check that the node lists the spare machine as its manager.",
            List.of("docker info --format '{{json .Swarm.RemoteManagers}}'")));
    adoptRunning(SPARE, steps);
    verify(SPARE, steps);
    complete(SPARE, true, scope.managers(), steps);
    return new Procedure(
        "spare-machine",
        "Adopt the swarm on a spare machine",
        "The spare machine becomes the manager. No Docker Engine that runs tasks is stopped.",
        steps);
  }

  private void prepare(List<Step> steps) {
    if (!scope.facts().dockerRunning()) {
      steps.add(
          new Step(
              scope.self().name(),
              "Start Docker Engine again. Demotions need a majority of the managers.",
              isLocked() ? List.of(START_DOCKER, "docker swarm unlock") : List.of(START_DOCKER)));
    }
    if (!affected.isEmpty()) {
      steps.add(
          new Step(
              "",
              "Prepare the services that a demotion affects, as listed above: %s."
                  .formatted(affectedNames()),
              List.of()));
    }
  }

  private boolean isLocked() {
    return scope.docker().cluster().getSpec().getEncryptionConfig().getAutoLockManagers();
  }

  private void demote(String host, List<Node> managers, String from, List<Step> steps) {
    steps.add(
        new Step(
            host,
            "Demote the other managers, one at a time. After each command, wait until 'docker node"
                + " ls' shows no manager status for that node.",
            // An unreachable manager goes first, so that the rest keep their quorum.
            managers.stream()
                .sorted((a, b) -> Boolean.compare(b.isDown(), a.isDown()))
                .map(node -> "docker node demote " + scope.argument(node))
                .toList()));
    steps.add(
        new Step(
            host,
            "Check again. The report must show one manager.",
            List.of("swarm adopt --check" + from)));
  }

  private void adoptRunning(String host, List<Step> steps) {
    if (isLocked()) {
      steps.add(
          new Step(
              host,
              "Keep the unlock key at hand. 'swarm adopt' asks for it.",
              List.of("docker swarm unlock-key")));
    }
    steps.add(
        new Step(
            host,
            "With the Swarm daemon running, adopt the swarm. This restarts Docker Engine, which"
                + " stops all containers on this machine. Do not stop the engine yourself, and do"
                + " not run 'docker swarm leave'.",
            List.of(SWITCH)));
  }

  private void adoptStopped(String host, String from, boolean hasEngine, List<Step> steps) {
    if (hasEngine) {
      steps.add(
          new Step(
              host,
              "With the Swarm daemon running, adopt the swarm. Then start Docker Engine, which is"
                  + " no longer a swarm member, and repeat the last command until the nodes have"
                  + " reconnected.",
              List.of("swarm adopt --detach" + from, START_DOCKER, "swarm adopt --status")));
    } else {
      steps.add(
          new Step(
              host,
              "With the Swarm daemon running, adopt the swarm.",
              List.of("swarm adopt" + from)));
    }
  }

  private static void verify(String host, List<Step> steps) {
    steps.add(
        new Step(
            host,
            "Check the nodes and services. To return to Docker's manager, run 'swarm adopt"
                + " --revert'.",
            List.of("swarm node ls", "swarm service ls")));
    steps.add(
        new Step(
            host,
            "When you no longer need to revert, delete Docker's state, which holds every secret.",
            List.of(FINISH)));
  }

  /** Adds managers, and then restores the services that need a manager. */
  private void complete(String manager, boolean drained, List<Node> former, List<Step> steps) {
    List<Node> promoted = nextManagers(former, drained);
    String purpose =
        promoted.size() > 1
            ? "For high availability"
            : drained ? "For services that must run on a manager" : "To have two managers again";
    for (Node node : promoted) {
      steps.add(
          new Step(
              node.name(),
              purpose
                  + ", make this or another node a manager: install Swarm, start its daemon and"
                  + " convert the node. It keeps its ID and labels, and its tasks restart or move;"
                  + " 'swarm adopt --check' there shows how to drain it first.",
              List.of(SWITCH)));
      steps.add(
          new Step(
              manager,
              "Promote the node when it is Ready."
                  + (promoted.size() == 1
                      ? " Two managers tolerate no failure, so add a third if you can."
                      : ""),
              List.of("swarm node promote " + scope.argument(node))));
      steps.add(new Step(node.name(), "Delete Docker's state of this node.", List.of(FINISH)));
    }
    List<String> restores = DemotionImpact.restoreCommands(scope);
    if (!restores.isEmpty()) {
      steps.add(
          new Step(
              manager,
              "Restore the constraints that you replaced with a node label, also in stack files.",
              restores));
    }
    if (!affected.isEmpty()) {
      steps.add(
          new Step(
              "",
              "Complete the steps that follow the adoption, as listed above for %s."
                  .formatted(affectedNames()),
              List.of()));
    }
  }

  /**
   * Returns the nodes to promote: former managers first, and at least two if possible. After the
   * demotions, only a label identifies a former manager.
   *
   * @param drained whether the adopting manager runs no tasks, so that services which need a
   *     manager depend on a promotion
   */
  private List<Node> nextManagers(List<Node> former, boolean drained) {
    List<Node> candidates =
        Stream.concat(
                former.stream(),
                scope.state().nodes().stream()
                    .filter(node -> !node.id().equals(scope.self().id()))
                    .sorted(
                        Comparator.comparing((Node node) -> !DemotionImpact.isLabelled(node))
                            .thenComparing(Node::name)))
            .distinct()
            .filter(node -> !node.isDown())
            .filter(node -> !node.description().getPlatform().getOs().equals("windows"))
            .limit(Math.max(ADDED_MANAGERS, scope.otherManagers().size()))
            .toList();
    return drained
            || candidates.size() >= ADDED_MANAGERS
            || candidates.stream()
                .anyMatch(node -> former.contains(node) || DemotionImpact.isLabelled(node))
        ? candidates
        : List.of();
  }

  private String affectedNames() {
    return AdoptionScope.list(affected.stream().map(AffectedService::service));
  }
}
