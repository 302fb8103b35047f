package dev.swarm.core.placement.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.NodeSpec.Availability;
import docker.swarmkit.v1.PlacementPreference;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.SpreadOver;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;

/** Property tests that check the scheduler's placements against an independent implementation. */
class SchedulerProperties {
  private static final Pattern REASON =
      Pattern.compile("on (\\d+) node|(\\d+) nodes? not available");

  private static ClusterFixture cluster(Random dice) {
    ClusterFixture clusterFixture = new ClusterFixture();
    int nodes = dice.nextInt(7);
    for (int i = 0; i < nodes; i++) {
      NodeId id = clusterFixture.node("n" + i, 1 + dice.nextInt(4), spec -> spec);
      clusterFixture.label(id, "zone", "z" + dice.nextInt(3));
      if (dice.nextInt(5) == 0) {
        clusterFixture.availability(
            id, dice.nextBoolean() ? Availability.PAUSE : Availability.DRAIN);
      }
      if (dice.nextInt(6) == 0) {
        clusterFixture.state(id, dice.nextBoolean() ? Node.State.DOWN : Node.State.UNKNOWN);
      }
    }
    return clusterFixture;
  }

  private static ServiceSpec randomSpec(Random dice, String name) {
    ServiceSpec spec =
        dice.nextInt(5) == 0
            ? ServiceSpecFixtures.global(name)
            : ServiceSpecFixtures.replicated(name, dice.nextInt(9));
    if (dice.nextInt(2) == 0) {
      spec = ServiceSpecFixtures.cpus(spec, dice.nextInt(3));
    }
    if (dice.nextInt(3) == 0) {
      spec =
          ServiceSpecFixtures.constraint(
              spec, "node.labels.zone" + (dice.nextBoolean() ? "==z1" : "!=z1"));
    }
    if (dice.nextInt(4) == 0) {
      spec = ServiceSpecFixtures.port(spec, 8000 + dice.nextInt(2));
    }
    int max = dice.nextInt(6);
    if (max < 3) {
      spec =
          ServiceSpecFixtures.with(
              spec, s -> s.getTaskBuilder().getPlacementBuilder().setMaxReplicas(max));
    }
    if (dice.nextInt(4) == 0) {
      spec = ServiceSpecFixtures.with(spec, s -> spread(s));
    }
    return spec;
  }

  private static void spread(ServiceSpec.Builder spec) {
    spec.getTaskBuilder()
        .getPlacementBuilder()
        .addPreferences(
            PlacementPreference.newBuilder()
                .setSpread(SpreadOver.newBuilder().setSpreadDescriptor("node.labels.zone")));
  }

  @Property(tries = 400)
  void assignedTasksFitAndPendingTasksFitOnNoNode(@ForAll int seed) {
    Random dice = new Random(seed);
    ClusterFixture clusterFixture = cluster(dice);
    for (int i = 0; i < 3; i++) {
      ServiceId id = clusterFixture.service(randomSpec(dice, "s" + i));
      clusterFixture.settle();
      if (dice.nextInt(3) == 0) {
        clusterFixture.update(id, ServiceSpecFixtures.image(randomSpec(dice, "s" + i), "two"));
        clusterFixture.settle();
      }
    }
    for (Node node : clusterFixture.snapshot().nodes().values()) {
      checkRoom(clusterFixture, node);
    }
    for (Task task : clusterFixture.tasks()) {
      if (task.isRunnable() && task.state() == TaskState.PENDING) {
        checkReasons(clusterFixture, task);
        for (Node node : clusterFixture.snapshot().nodes().values()) {
          assertTrue(
              !couldTake(clusterFixture, node, task),
              () -> task + " waits, " + node.id() + " could take it");
        }
      }
    }
  }

  private static void checkRoom(ClusterFixture clusterFixture, Node node) {
    Set<Integer> ports = new HashSet<>();
    long nanoCpus = 0;
    for (Task task : on(clusterFixture, node)) {
      nanoCpus += task.template().spec().getResources().getReservations().getNanoCpus();
      for (PortConfig port : task.template().endpoint().getPortsList()) {
        assertTrue(ports.add(port.getPublishedPort()), "a port of " + node.id() + " twice");
      }
      List<String> today =
          clusterFixture
              .service(task.serviceId())
              .spec()
              .getTask()
              .getPlacement()
              .getConstraintsList();
      assertTrue(!task.isRunnable() || meets(node, today), task + " should leave");
    }
    assertTrue(nanoCpus <= node.description().getResources().getNanoCpus());
    Map<ServiceId, Long> perService =
        on(clusterFixture, node).stream()
            .filter(Task::isRunnable)
            .collect(Collectors.groupingBy(Task::serviceId, Collectors.counting()));
    perService.forEach((id, count) -> {
      // An update may have lowered the limit below the existing task count.
      boolean updated = clusterFixture.service(id).previous().isPresent();
      long max = clusterFixture.service(id).spec().getTask().getPlacement().getMaxReplicas();
      assertTrue(max == 0 || updated || count <= max);
    });
  }

  private static List<Task> on(ClusterFixture clusterFixture, Node node) {
    return clusterFixture.tasks().stream()
        .filter(task -> task.node().equals(node.id()) && task.state() == TaskState.ASSIGNED)
        .toList();
  }

  private static boolean meets(Node node, List<String> constraints) {
    String zone = node.spec().getAnnotations().getLabelsOrDefault("zone", "");
    return constraints.stream()
        .allMatch(c -> c.contains("==") == c.substring(c.length() - 2).equals(zone));
  }

  private static boolean couldTake(ClusterFixture clusterFixture, Node node, Task task) {
    ServiceSpec today = clusterFixture.service(task.serviceId()).spec();
    List<Task> here = on(clusterFixture, node);
    long max = today.getTask().getPlacement().getMaxReplicas();
    long taken =
        here.stream()
            .mapToLong(t -> t.template().spec().getResources().getReservations().getNanoCpus())
            .sum();
    long wants = task.template().spec().getResources().getReservations().getNanoCpus();
    return (task.node().isNone() || task.node().equals(node.id()))
        && node.status().state() == Node.State.READY
        && node.spec().getAvailability() == Availability.ACTIVE
        && meets(node, today.getTask().getPlacement().getConstraintsList())
        && (wants == 0 || taken + wants <= node.description().getResources().getNanoCpus())
        && (max == 0
            || here.stream()
                    .filter(t -> t.isRunnable() && t.serviceId().equals(task.serviceId()))
                    .count()
                < max)
        && task.template().endpoint().getPortsList().stream()
            .noneMatch(port ->
                here.stream()
                    .flatMap(t -> t.template().endpoint().getPortsList().stream())
                    .anyMatch(p -> p.getPublishedPort() == port.getPublishedPort()));
  }

  private static void checkReasons(ClusterFixture clusterFixture, Task task) {
    String why = task.status().err();
    assertTrue(why.startsWith("no suitable node ("), why);
    int nodes = task.node().isNone() ? clusterFixture.snapshot().nodes().size() : 1;
    Matcher reasons = REASON.matcher(why);
    int counted = 0;
    while (reasons.find()) {
      counted += Integer.parseInt(reasons.group(1) == null ? reasons.group(2) : reasons.group(1));
    }
    assertEquals(nodes, counted, why);
  }

  @Property(tries = 200)
  void tasksSpreadEvenlyOverIdenticalNodes(
      @ForAll @IntRange(min = 1, max = 8) int nodes,
      @ForAll @IntRange(max = 30) int replicas,
      @ForAll @IntRange(max = 10) int others) {
    ClusterFixture clusterFixture = new ClusterFixture();
    for (int i = 0; i < nodes; i++) {
      clusterFixture.node("n" + i);
    }
    clusterFixture.service(ServiceSpecFixtures.replicated("other", others));
    clusterFixture.settle();
    ServiceId id = clusterFixture.service(ServiceSpecFixtures.replicated("web", replicas));
    clusterFixture.settle();
    Map<NodeId, Integer> counts = new TreeMap<>();
    clusterFixture.snapshot().nodes().keys().forEach(node -> counts.put(node, 0));
    clusterFixture.liveTasks(id).forEach(task -> counts.merge(task.node(), 1, Integer::sum));
    IntSummaryStatistics of = counts.values().stream().mapToInt(n -> n).summaryStatistics();
    assertEquals(replicas, of.getSum());
    assertTrue(of.getMax() - of.getMin() <= 1, counts.toString());
    Map<NodeId, Integer> all = new TreeMap<>();
    clusterFixture.tasks().forEach(task -> all.merge(task.node(), 1, Integer::sum));
    IntSummaryStatistics busy = all.values().stream().mapToInt(n -> n).summaryStatistics();
    assertTrue(busy.getCount() == 0 || busy.getMax() - busy.getMin() <= 2, all.toString());
  }

  /** Covers descriptors other than labels. An unknown descriptor gives all nodes the same value. */
  @Property(tries = 60)
  void spreadPreferenceOnNodeAttributeBalancesAcrossItsValues(
      @ForAll("descriptors") String descriptor, @ForAll @IntRange(max = 12) int replicas) {
    ClusterFixture clusterFixture = new ClusterFixture();
    for (int i = 0; i < 4; i++) {
      // Three nodes share a platform; the fourth differs and is the busiest.
      clusterFixture.platform(
          clusterFixture.node("n" + i), i == 3 ? "windows" : "linux", i == 3 ? "arm64" : "amd64");
    }
    clusterFixture.service(
        ServiceSpecFixtures.constraint(ServiceSpecFixtures.replicated("load", 9), "node.id==n3"));
    clusterFixture.settle();
    ServiceSpec spec =
        ServiceSpecFixtures.with(
            ServiceSpecFixtures.replicated("web", replicas),
            s ->
                s.getTaskBuilder()
                    .getPlacementBuilder()
                    .addPreferencesBuilder()
                    .getSpreadBuilder()
                    .setSpreadDescriptor(descriptor));
    ServiceId id = clusterFixture.service(spec);
    clusterFixture.settle();
    long onLast =
        clusterFixture.liveTasks(id).stream()
            .filter(task -> task.node().equals(new NodeId("n3")))
            .count();
    boolean byPlatform = descriptor.toLowerCase(Locale.ROOT).startsWith("node.platform.");
    int parts = byPlatform ? 2 : 4;
    assertTrue(onLast >= replicas / parts, onLast + " of " + replicas);
    assertTrue(onLast <= (replicas + parts - 1) / parts, onLast + " of " + replicas);
  }

  @Provide
  Arbitrary<String> descriptors() {
    return Arbitraries.of(
        "node.id", "node.hostname", "Node.Platform.OS", "node.platform.arch", "com.x", "");
  }

  @Property(tries = 20)
  void spreadPreferenceCountsTasksOnFullNodes(@ForAll @IntRange(min = 2, max = 5) int perZone) {
    ClusterFixture clusterFixture = new ClusterFixture();
    for (String zone : List.of("a", "b")) {
      for (int i = 0; i < perZone; i++) {
        clusterFixture.label(clusterFixture.node(zone + i), "zone", zone);
      }
    }
    ServiceSpec.Builder spec = ServiceSpecFixtures.replicated("web", 0).toBuilder();
    spread(spec);
    spec.getTaskBuilder().getPlacementBuilder().setMaxReplicas(1);
    ServiceId id = clusterFixture.service(spec.build());
    for (int replicas = 1; replicas <= 2 * perZone; replicas++) {
      clusterFixture.update(id, ServiceSpecFixtures.replicas(spec.build(), replicas));
      clusterFixture.run();
      long inA =
          clusterFixture.liveTasks(id).stream()
              .filter(task -> task.node().value().startsWith("a"))
              .count();
      assertTrue(Math.abs(2 * inA - replicas) <= 1, inA + " of " + replicas);
    }
  }

  @Property(tries = 200)
  void spreadPreferenceBalancesZonesBeforeNodes(
      @ForAll @IntRange(min = 1, max = 5) int inA,
      @ForAll @IntRange(min = 1, max = 5) int inB,
      @ForAll @IntRange(max = 24) int replicas) {
    ClusterFixture clusterFixture = new ClusterFixture();
    for (int i = 0; i < inA + inB; i++) {
      clusterFixture.label(clusterFixture.node("n" + i), "zone", i < inA ? "a" : "b");
    }
    ServiceId id =
        clusterFixture.service(
            ServiceSpecFixtures.with(
                ServiceSpecFixtures.replicated("web", replicas), SchedulerProperties::spread));
    clusterFixture.settle();
    long a =
        clusterFixture.liveTasks(id).stream()
            .filter(task ->
                "a"
                    .equals(
                        clusterFixture
                            .node(task.node())
                            .spec()
                            .getAnnotations()
                            .getLabelsOrThrow("zone")))
            .count();
    assertTrue(Math.abs(2 * a - replicas) <= 1, a + " of " + replicas);
    for (String zone : List.of("a", "b")) {
      Map<NodeId, Long> counts =
          clusterFixture.liveTasks(id).stream()
              .filter(task ->
                  zone.equals(
                      clusterFixture
                          .node(task.node())
                          .spec()
                          .getAnnotations()
                          .getLabelsOrThrow("zone")))
              .collect(Collectors.groupingBy(Task::node, Collectors.counting()));
      long max = counts.values().stream().mapToLong(n -> n).max().orElse(0);
      long members = zone.equals("a") ? inA : inB;
      long total = counts.values().stream().mapToLong(n -> n).sum();
      assertTrue(max <= (total + members - 1) / members, counts.toString());
    }
  }
}
