package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.client.command.AdvisedCommand;
import dev.swarm.cli.remedy.RemedyScenario;
import dev.swarm.cli.sim.outcome.Container;
import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.Problem;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Follows remedies in a simulated swarm. Besides the simulation's own checks, each volume that a
 * task uses at the end must still have its first write.
 */
@ExtendWith(QuietLog.class)
abstract class SimRemedyScenario extends RemedyScenario {
  /** Creates a service that writes the volume {@code data}. Add flags with {@code formatted}. */
  static final String DATABASE =
      "swarm service create --name=db --mount=target=/data,source=data %s db:0 serve\nidle\n";

  static final String ENABLE_BACKUPS = "swarm backup enable s3:https://store/bucket\nidle\n";

  private static final Duration PATIENCE = Duration.ofMinutes(15);
  private static final Duration STEP = Duration.ofSeconds(2);

  /** These commands change nothing, so only their usage is checked. */
  private static final Set<String> QUERIES =
      Set.of(
          "info",
          "events",
          "backup ls",
          "service logs",
          "service ps",
          "service runs",
          "stats",
          "volume ls");

  private final Map<String, Container.Write> firstWrites = new TreeMap<>();
  private final Set<String> givenUp = new HashSet<>();
  private final Map<String, Consumer<AdvisedCommand>> emulations = new HashMap<>();
  Simulation simulation = cluster("");
  SimHealthCheck health = new SimHealthCheck(simulation);

  /** Returns a swarm with these flags of a script's {@code cluster} line. */
  static Simulation cluster(String flags) {
    return new Simulation(Script.of("cluster --seed=1 " + flags).setup());
  }

  final void simulate(String flags, Runnable scenario) {
    simulate(cluster(flags), scenario);
  }

  final void simulate(Simulation swarm, Runnable scenario) {
    simulation = swarm;
    simulation.moveFails = _ -> false;
    simulation.repository().fails = _ -> false;
    simulation.repository().failsBetweenVolumes = _ -> false;
    health = new SimHealthCheck(simulation);
    simulation.simulate(() -> {
      scenario.run();
      run("idle");
      requireData();
    });
  }

  final void run(String script) {
    ScriptRunner user = new ScriptRunner(simulation);
    for (ScriptLine line : Script.of(script).lines()) {
      user.run(line);
      writes().forEach(write -> firstWrites.putIfAbsent(write.volume(), write));
    }
  }

  /** Runs a command to its end. */
  final Operation attempt(String line) {
    Operation command = simulation.start(ScriptLine.of(line));
    assertTrue(await(command::hasEnded), line + " does not end");
    return command;
  }

  /** Gives a command that the simulation lacks, such as {@code image prune}, its effect. */
  final void emulate(String path, Consumer<AdvisedCommand> effect) {
    emulations.put(path, effect);
  }

  /** Lets tasks lack a volume's first write, because the remedy says that they will. */
  final void giveUp(String volume) {
    givenUp.add(volume);
  }

  final Snapshot state() {
    return simulation.invariants().newest();
  }

  final SimWorkerHost host(int index) {
    return simulation.hosts().get(index);
  }

  /** Returns the host on which a task uses the volume {@code data}. */
  final SimWorkerHost dataHost() {
    return simulation.hosts().stream()
        .filter(host -> host.engine().isInUse("data"))
        .findFirst()
        .orElseThrow();
  }

  final SimWorkerHost otherHost(SimWorkerHost host) {
    return host(host.index() == 0 ? 1 : 0);
  }

  /** Advances the managers' calendar without simulating the time. */
  final void leap(Duration span) {
    simulation.managers().forEach(manager -> manager.leap(span));
    health.leaped = health.leaped.plus(span);
  }

  @Override
  protected final List<Problem> problems() {
    return health.problems();
  }

  @Override
  protected final boolean await(BooleanSupplier condition) {
    Duration deadline = simulation.elapsed().plus(PATIENCE);
    while (!condition.getAsBoolean() && simulation.elapsed().compareTo(deadline) < 0) {
      simulation.runFor(STEP);
    }
    return condition.getAsBoolean();
  }

  /** Reads the problems while each host shares its name with a former node, which is drained. */
  @Override
  protected final List<Problem> printedProblems() {
    List<Node> namesakes = simulation.hosts().stream().map(SimRemedyScenario::namesake).toList();
    apply(namesakes.stream().<Change>map(Change.PutNode::new).toList());
    List<Problem> problems = problems();
    apply(namesakes.stream().<Change>map(node -> new Change.RemoveNode(node.id())).toList());

    problems.stream()
        .flatMap(problem -> AdvisedCommand.in(problem.getRemedy()).stream())
        .forEach(command ->
            assertTrue(
                Stream.of(command.split(" ")).allMatch(word -> simulation.host(word).isEmpty()),
                "ambiguous node, use NodeNames.argument: " + command));
    return problems;
  }

  private static Node namesake(SimWorkerHost host) {
    return new Node(
        new NodeId("former" + host.index()),
        Meta.NONE,
        NodeSpec.newBuilder().setAvailability(NodeSpec.Availability.DRAIN).build(),
        NodeDescription.newBuilder().setHostname(host.toString()).build(),
        new Node.Status(Node.State.DOWN, "", "", Instant.EPOCH),
        Certificate.getDefaultInstance(),
        NodeRole.WORKER);
  }

  final void apply(List<Change> changes) {
    simulation.submit((_, _) -> Verdict.accept(changes, _ -> true));
    simulation.runFor(STEP);
  }

  @Override
  protected final void execute(AdvisedCommand command) {
    Consumer<AdvisedCommand> emulation = emulations.get(command.path());
    if (emulation != null) {
      emulation.accept(command);
    } else if (!QUERIES.contains(command.path())) {
      Operation done = attempt(scriptLine(command));
      assertTrue(
          done.result() == Operation.Result.SUCCEEDED || done.result() == Operation.Result.ACCEPTED,
          "%s: %s %s".formatted(command, done.result(), done.error()));
    }
  }

  /** The outcome rules know a host by its name, which is kept as an ID only if it is ambiguous. */
  private String scriptLine(AdvisedCommand command) {
    String line =
        Stream.of(List.of("swarm", command.path()), command.flags(), command.arguments().operands())
            .flatMap(List::stream)
            .collect(Collectors.joining(" "));
    for (SimWorkerHost host : simulation.hosts()) {
      line = line.replace(host.nodeId().value(), NodeNames.argument(state(), host.nodeId()));
    }
    return line;
  }

  private Stream<Container.Write> writes() {
    return simulation.hosts().stream()
        .flatMap(host -> host.engine().data().values().stream())
        .flatMap(Set::stream)
        .sorted(Comparator.comparing(Container.Write::at));
  }

  private void requireData() {
    firstWrites.keySet().removeAll(givenUp);
    firstWrites.forEach((volume, write) -> {
      List<SimEngine> users =
          simulation.hosts().stream()
              .map(SimWorkerHost::engine)
              .filter(engine -> engine.isInUse(volume))
              .toList();
      assertFalse(users.isEmpty(), "no task uses volume " + volume);
      assertTrue(
          users.stream()
              .allMatch(engine -> engine.data().getOrDefault(volume, Set.of()).contains(write)),
          "a task lacks the data of volume " + volume);
    });
  }
}
