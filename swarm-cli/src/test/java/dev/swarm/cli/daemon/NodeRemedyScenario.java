package dev.swarm.cli.daemon;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.cli.client.command.AdvisedCommand;
import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.framework.CommandContext.ClientEnvironment;
import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.cli.remedy.RealTime;
import dev.swarm.cli.remedy.RemedyScenario;
import dev.swarm.cli.remedy.Terminal;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.core.health.Diagnosis;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.report.health.HealthCheckResult;
import dev.swarm.core.report.health.HealthFacts;
import dev.swarm.core.report.health.HealthRules;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.node.SwarmNode;
import dev.swarm.v1.Problem;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** Follows remedies with the real client, against real nodes in this JVM. */
@Timeout(120)
abstract class NodeRemedyScenario extends RemedyScenario {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** The API of one run of a node. */
  private record Api(SwarmNode node, NodeApiFixture server) {}

  InProcessNodes nodes;
  TestNode manager;

  /** The node on which the operator runs the next commands. */
  private TestNode shell;

  private final Map<TestNode, Api> apis = new HashMap<>();
  private String lastOutput = "";
  private String input = "";
  private Duration later = Duration.ZERO;

  @BeforeEach
  final void startSwarm() throws IOException {
    nodes = new InProcessNodes(folder.resolve("nodes"));
    manager = nodes.initialized("m1");
    shell = manager;
  }

  @AfterEach
  final void stopSwarm() throws IOException {
    for (Api api : apis.values()) {
      api.server().close();
    }
    nodes.close();
  }

  final void logInTo(TestNode node) {
    shell = node;
  }

  /** Makes the health checks judge the state, except the nodes, as if this time had passed. */
  final void checkHealthIn(Duration time) {
    later = time;
  }

  /** Sets the line that the next commands read from their standard input. */
  final void type(String line) {
    input = line + "\n";
  }

  final String lastOutput() {
    return lastOutput;
  }

  final void succeeds(String line) {
    execute(AdvisedCommand.parse(line));
  }

  public final Terminal.Output swarm(String line) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(output, true, StandardCharsets.UTF_8);
    try {
      int code =
          CommandDispatcher.run(
              List.of(line.split(" ")),
              api(shell).host(),
              new ClientEnvironment(
                  both,
                  both,
                  new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                  Map.of("HOME", folder.toString()),
                  InstantSource.system(),
                  Sleeper.real(),
                  false));
      return new Terminal.Output(code == 0, output.toString(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Keeps a node's API open between commands, because it also serves the port for users. */
  private NodeApiFixture api(TestNode node) throws IOException {
    Api api = apis.get(node);
    if (api != null && api.node().equals(node.node())) {
      return api.server();
    }
    if (api != null) {
      api.server().close();
    }
    NodeApiFixture server = new NodeApiFixture(node);
    apis.put(node, new Api(node.node(), server));
    return server;
  }

  final Snapshot state() {
    return manager.node().manager().orElseThrow().requests().snapshot();
  }

  /** Edits the swarm's state, which stands in for the passing of time. */
  final void store(Function<Snapshot, Change> edit) {
    Decision<Boolean> decision =
        (draft, _) -> Verdict.accept(List.of(edit.apply(draft)), _ -> true);
    assertTrue(
        manager
            .node()
            .manager()
            .orElseThrow()
            .requests()
            .submit(decision)
            .toCompletableFuture()
            .join());
  }

  /** Stops a node, and skips the minute after which a gracefully stopped node is Down. */
  final void powerOff(TestNode node) {
    NodeId id = new NodeId(node.id());
    node.close();
    assertTrue(await(() -> !state().nodes().find(id).orElseThrow().isReady()));
    markDown(id);
  }

  /** Powers a node off, and lets its certificate expire after the time that is {@code left}. */
  final void expireCertificate(TestNode stopped, Duration left)
      throws IOException, CredentialException {
    NodeId id = new NodeId(stopped.id());
    powerOff(stopped);
    new StoredCertificate(stopped, manager).expireAt(Instant.now().plus(left));
    ByteString chain =
        ByteString.copyFrom(
            Files.readAllBytes(stopped.dataDir.resolve("swarm/certificates/swarm-node.crt")));
    store(state -> {
      Node node = state.nodes().find(id).orElseThrow();
      return new Change.PutNode(
          node.withCertificate(node.certificate().toBuilder().setCertificate(chain).build()));
    });
  }

  final void markDown(NodeId id) {
    store(state ->
        new Change.PutNode(
            state
                .nodes()
                .find(id)
                .orElseThrow()
                .withStatus(new Node.Status(Node.State.DOWN, "", "", state.at()))));
  }

  static void start(TestNode node) {
    try {
      node.restart();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  protected final List<Problem> problems() {
    return Stream.concat(diagnose().problems().stream(), manager.node().advice().stream())
        // These depend on the machine that runs the test.
        .filter(problem ->
            !ProblemKind.COMMITS_SLOW.matches(problem)
                && !ProblemKind.MANAGER_DISK_FULL.matches(problem))
        .toList();
  }

  @Override
  protected final boolean await(BooleanSupplier condition) {
    return RealTime.waitUntil(condition, PATIENCE, Duration.ofMillis(50));
  }

  @Override
  protected final void execute(AdvisedCommand command) {
    Terminal.Output outcome = swarm(String.join(" ", command.words()));
    assertTrue(outcome.succeeded(), command + ": " + outcome.text());
    lastOutput = outcome.text();
  }

  private Diagnosis diagnose() {
    HealthCheckResult now = manager.node().checkHealth();
    if (later.isZero()) {
      return now.diagnosis();
    }
    HealthFacts facts = now.facts();
    Snapshot state = state();
    return HealthRules.diagnose(
        HealthFacts.of(facts.at().plus(later), state, facts.managers(), List.of(), List.of(), true),
        state,
        Optional.empty());
  }
}
