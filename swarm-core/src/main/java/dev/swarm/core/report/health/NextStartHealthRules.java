package dev.swarm.core.report.health;

import dev.swarm.core.data.volume.HostPathLimits;
import dev.swarm.core.data.volume.HostPathRule;
import dev.swarm.core.data.volume.VolumeRemedy;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.VolumeRule.Home;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.network.allocator.TaskNetworks;
import dev.swarm.core.operation.image.ImageKeys;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.filter.Needs;
import dev.swarm.core.placement.filter.Neighbors;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.VolumeUsers;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports a service whose next task could not start, although no task shows that yet. */
final class NextStartHealthRules {
  private NextStartHealthRules() {}

  /** Why no node can run a replica with its data. */
  private record Obstacle(String cause, String remedy) {}

  static void check(
      HealthFacts facts, Snapshot state, List<PushedImage> lostImages, ProblemList problems) {
    Set<String> reported = new HashSet<>();
    facts.pending().forEach(tasks -> reported.add(tasks.service()));
    facts.waits().forEach(wait -> reported.add(wait.serviceName()));
    VolumeRule rule = new VolumeRule(state);
    for (Service service :
        state.services().stream().sorted(Comparator.comparing(Service::name)).toList()) {
      checkImage(service, lostImages, problems);
      if (!reported.contains(service.name())) {
        Stream.of(
                hostPathObstacle(state, service).stream(),
                rule.lost(service).flatMap(home -> needsNode(home.describeRemoved(state))).stream(),
                rule.needed(service).stream()
                    .flatMap(homes -> obstacle(state, rule, service, homes).stream()))
            .flatMap(Function.identity())
            .findFirst()
            .ifPresent(obstacle ->
                problems.add(
                    ProblemKind.VOLUMES_UNUSABLE,
                    service.name(),
                    "service %s cannot start a new task, because %s"
                        .formatted(service.name(), obstacle.cause()),
                    obstacle.remedy()));
      }
    }
  }

  private static void checkImage(Service service, List<PushedImage> lost, ProblemList problems) {
    if (lost.isEmpty()) {
      return;
    }
    Set<String> keys =
        ImageKeys.of(service.spec().getTask()).collect(Collectors.toCollection(HashSet::new));
    service.stable().ifPresent(stable -> ImageKeys.of(stable.spec().getTask()).forEach(keys::add));
    String stack = service.spec().getAnnotations().getLabelsOrDefault(StackLabel.KEY, "");
    lost.stream()
        .filter(image -> keys.contains(image.digest()) && image.isUsableIn(stack))
        .min(Comparator.comparing(PushedImage::id))
        .ifPresent(image ->
            problems.add(
                ProblemKind.IMAGE_MISSING,
                service.name(),
                "service %s cannot start on a new node, because no reachable manager has its image %s"
                    .formatted(service.name(), image.name()),
                "push the same image again with 'swarm image push%s IMAGE', or deploy a new one"
                    .formatted(image.stack().isEmpty() ? "" : " --stack " + image.stack())));
  }

  private static Optional<Obstacle> obstacle(
      Snapshot state, VolumeRule rule, Service service, List<Home> homes) {
    if (homes.isEmpty() || homes.stream().anyMatch(home -> isMoving(state, rule, home))) {
      return Optional.empty();
    }
    Home first = homes.getFirst();
    Node node = state.nodes().find(first.node()).orElseThrow();
    Optional<Home> apart =
        homes.stream().filter(home -> !home.node().equals(node.id())).findFirst();
    if (apart.isPresent()) {
      return apart.map(other ->
          new Obstacle(
              "volume %s is on node %s and volume %s is on node %s"
                  .formatted(
                      first.volume(), node.name(), other.volume(), state.nodeName(other.node())),
              "bring them together, for example with 'swarm volume move %s %s'"
                  .formatted(other.volume(), NodeNames.argument(state, node.id()))));
    }
    // A node's outage is a problem of its own, unless the node is drained.
    if (!node.isDrained() && (!node.isReady() || node.lacksItsEngine())) {
      return Optional.empty();
    }
    // Capacity and the rules between services depend on the tasks that run at the time.
    Filters filters =
        new Filters(
            new Needs(
                service.id(),
                service.template().policy(),
                TaskNetworks.NONE,
                Neighbors.NONE,
                service.isSystem()));
    if (filters.admit(node)) {
      return Optional.empty();
    }
    String where = "node %s, which has volume %s, ".formatted(node.name(), first.volume());
    String move = ", or run 'swarm volume move %s NODE'".formatted(first.volume());
    return Optional.of(
        node.isActive()
            ? new Obstacle(
                where + "cannot run it " + filters.reasons(List.of(node)),
                "change the node or the service's placement" + move)
            : new Obstacle(
                where + (node.isDrained() ? "is drained" : "is paused"),
                "run 'swarm node update --availability active %s'%s"
                    .formatted(NodeNames.argument(state, node.id()), move)));
  }

  private static Optional<Obstacle> hostPathObstacle(Snapshot state, Service service) {
    HostPathRule rule = new HostPathRule(state, service);
    HostPathLimits limits = rule.forReplica(rule.limits(), new Slot.Replica(1));
    return limits
        .home()
        .flatMap(home ->
            limits
                .obstacle(state)
                .or(() ->
                    state
                        .nodes()
                        .find(home.nodes().getFirst())
                        .filter(node -> !node.isActive() || !VolumeUsers.admits(service, node))
                        .map(node ->
                            home.describe(state)
                                + " but cannot run it"
                                + home.remedy(state, service, node))))
        .flatMap(NextStartHealthRules::needsNode);
  }

  private static Optional<Obstacle> needsNode(String problemAndRemedy) {
    return VolumeRemedy.split(problemAndRemedy)
        .map(parts -> new Obstacle("it needs node " + parts.problem(), parts.remedy()));
  }

  private static boolean isMoving(Snapshot state, VolumeRule rule, Home home) {
    Node node = state.nodes().find(home.node()).orElseThrow();
    return rule.drainMoves(node, home.volume())
        || Volumes.operations(state, home.volume(), home.node())
            .anyMatch(VolumeOperation::isTransferring);
  }
}
