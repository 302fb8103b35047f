package dev.swarm.cli.sim;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.data.volume.VolumeConflict;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.store.Snapshot;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Generates the commands about nodes, volumes, secrets and the swarm as a whole. */
final class OperatorGenerator {
  private final Choices choose;
  private final SimRandom random;
  private boolean backedUp;
  private int values;

  OperatorGenerator(Choices choose) {
    this.choose = choose;
    random = choose.random();
  }

  Optional<String> next(Feature kind, Snapshot state) {
    return switch (kind) {
      case NODE_UPDATES ->
          Optional.of(
              "swarm node update "
                  + (random.percent(60)
                      ? "--availability="
                          + choose.of("active", "active", "active", "pause", "drain")
                      : "--label-add=zone=" + choose.of("a", "b", "c"))
                  + " "
                  + choose.host());
      case DRAINS -> Optional.of(drain(state));
      case TASK_MOVES ->
          service(state)
              .map(name ->
                  choose.of(
                      "swarm rebalance",
                      "swarm rebalance " + name,
                      (random.percent(30) ? "client service start" : "swarm service restart")
                          + choose.maybe(40, "--node=" + choose.host())
                          + " "
                          + name));
      case MAINTENANCE ->
          Optional.of(
              "swarm node maintain "
                  + (random.percent(60)
                      ? "--run=true" + choose.maybe(50, "--allow-pending") + " " + choose.host()
                      : choose.of("--abort", "--resume --run=true")));
      case VOLUME_COMMANDS -> Optional.of(volume(state)).filter(command -> !command.isEmpty());
      case SECRETS ->
          Optional.of(
              random.oneIn(3)
                  ? data("config", state.configs().stream().map(Config::name))
                  : data("secret", state.secrets().stream().map(Secret::name)));
      case OTHER_OBJECTS ->
          service(state)
              .map(name ->
                  choose.of(
                      "swarm network create extra",
                      "swarm update --data-path-encryption="
                          + choose.of("on", "off", "private-only"),
                      "swarm image push app:1",
                      "swarm image rm app:1",
                      "swarm network rm " + choose.of("extra", "back"),
                      "client task rm " + name));
      case RESTORES -> Optional.of(restore(state));
      case CA_ROTATIONS -> Optional.of("swarm ca --rotate");
      case HEARTBEAT_CHANGES ->
          Optional.of(
              "swarm update --dispatcher-heartbeat="
                  + choose.of("1s", "3s", "5s", "5s", "20s", "20s"));
      case OLD_LEVEL ->
          Optional.of("upgrade").filter(_ -> state.featureLevel() < FeatureLevel.known());
      case ROLE_CHANGES -> Optional.of(changeRole());
      default -> throw new IllegalArgumentException(kind + " has no generator");
    };
  }

  private Optional<String> service(Snapshot state) {
    return choose.among(state.services().stream().map(Service::name));
  }

  Optional<String> predictAndAct(Snapshot state) {
    if (random.oneIn(2)) {
      return Optional.of(
          ("swarm whatif --allow-pending --leave-volumes --drain=%1$s\n"
                  + "swarm node drain --wait --allow-pending --leave-volumes %1$s")
              .formatted(choose.host()));
    }
    return choose
        .among(
            state.services().stream()
                .filter(service -> service.spec().hasReplicated())
                .map(Service::name))
        .map(name ->
            "swarm whatif --scale=%1$s=%2$d\nswarm service update --replicas=%2$d %1$s"
                .formatted(name, random.below(7)));
  }

  private String drain(Snapshot state) {
    Optional<String> drained =
        choose.among(
            state.nodes().stream()
                .filter(Node::isDrained)
                .map(Node::hostname)
                .filter(name -> !name.isEmpty()));
    if (drained.isPresent() && random.percent(60)) {
      return "swarm node update --availability=active " + drained.get();
    }
    return "swarm node drain --wait --deadline="
        + choose.seconds(1000, 60_000)
        + choose.maybe(40, "--allow-pending")
        + choose.maybe(
            Feature.VOLUMES,
            85,
            choose.of(
                "",
                "--move-volumes",
                "--move-volumes --stop-pinned",
                "--stop-pinned",
                "--leave-volumes"))
        + " "
        + choose.host();
  }

  /** Returns a command that must leave the conflict open. */
  private String inConflict(Snapshot state, VolumeConflict conflict) {
    return choose
        .of(
            "swarm volume move --from=FOUND NAME " + choose.host(),
            "swarm volume move --from=FIRST NAME " + choose.host(),
            "swarm volume rm --node=FOUND NAME",
            "swarm volume export --stop --node=FOUND NAME")
        .replace("FOUND", state.nodeName(conflict.found().node()))
        .replace("FIRST", state.nodeName(conflict.first().node()))
        .replace("NAME", conflict.volume());
  }

  private String volume(Snapshot state) {
    List<VolumeConflict> conflicts = VolumeConflict.open(state);
    if (!conflicts.isEmpty() && random.oneIn(2)) {
      return inConflict(state, conflicts.getFirst());
    }
    boolean onlyWritten = random.percent(80);
    String[] copy =
        choose
            .among(
                Volumes.all(state).stream()
                    .filter(one ->
                        state.nodes().contains(one.node())
                            && !(onlyWritten && one.services().isEmpty()))
                    .map(one -> one.name() + " " + state.nodeName(one.node())))
            .orElse("")
            .split(" ");
    if (copy.length < 2) {
      return choose.maybe(
          20,
          "swarm volume import --node="
              + choose.host()
              + " "
              + choose.of("shop_data", "common")
              + " data.tar");
    }
    String move =
        "move --from=NODE NAME "
            + choose
                .among(
                    state.nodes().stream()
                        .filter(Node::isActive)
                        .map(Node::name)
                        .filter(name -> !name.equals(copy[1])))
                .orElse(copy[1]);
    return "swarm volume "
        + choose
            .of(
                move,
                move,
                move,
                move,
                move,
                move
                    + " &\nsleep "
                    + choose.seconds(10, 4000)
                    + "\nswarm volume move --cancel NAME",
                "export --stop --node=NODE NAME",
                "resolve NAME",
                "resolve --keep=NODE NAME",
                "rm --node=NODE NAME",
                "rm --force --node=NODE NAME",
                "import --node=" + choose.host() + " NAME data.tar")
            .replace("NAME", copy[0])
            .replace("NODE", copy[1]);
  }

  private String data(String kind, Stream<String> names) {
    String file = " value-" + ++values;
    return "swarm "
        + kind
        + choose
            .among(names.filter(name -> !name.contains("@") && !name.startsWith("config-")))
            .map(name ->
                random.oneIn(4)
                    ? " rm " + name
                    : " rotate" + choose.maybe(30, "--rerun-jobs") + " " + name + file)
            .orElse(" create key" + file);
  }

  private String restore(Snapshot state) {
    if (state.holdsStill()) {
      return "swarm restore --finish";
    }
    if (!backedUp || random.oneIn(3)) {
      backedUp = true;
      return "swarm backup swarm.backup";
    }
    // A former manager's machine keeps its volumes, but joins as a new node.
    return "swarm restore swarm.backup"
        + choose.maybe(30, "\nfault rejoin host-0")
        + "\nsleep "
        + choose.seconds(3000, 15_000)
        + choose.maybe(80, "\nswarm restore --finish");
  }

  private String changeRole() {
    String manager = choose.manager();
    List<String> verbs =
        random.oneIn(2) ? List.of("demote ", "promote ") : List.of("promote ", "demote ");
    return "swarm node "
        + verbs.getFirst()
        + manager
        + choose.maybe(
            50, "\nsleep " + choose.seconds(0, 3000) + "\nswarm node " + verbs.getLast() + manager);
  }
}
