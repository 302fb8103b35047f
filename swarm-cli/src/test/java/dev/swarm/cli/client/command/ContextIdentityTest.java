package dev.swarm.cli.client.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.connection.SshTarget;
import dev.swarm.cli.connection.context.ClientContext;
import dev.swarm.cli.connection.context.ContextStore;
import dev.swarm.cli.connection.context.SshLogin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a context that stores its swarm's ID, while its hosts change their swarms. */
final class ContextIdentityTest {
  @TempDir Path home;
  @AutoClose private FakeHost first;
  @AutoClose private FakeHost second;

  /** A daemon that is inactive without a node ID, and has no leader without a swarm ID. */
  private static final class FakeHost implements AutoCloseable {
    final FakeDaemon daemon;
    volatile String nodeId;
    volatile String swarmId = "staging";

    FakeHost(Path home, String name) throws IOException {
      nodeId = name;
      daemon = new FakeDaemon(Files.createDirectory(home.resolve(name)), this::answer);
    }

    void become(String newNodeId, String newSwarmId) {
      nodeId = newNodeId;
      swarmId = newSwarmId;
    }

    private String answer(FakeDaemon.Request request) {
      if (request.path().equals("/info")) {
        String cluster = swarmId.isEmpty() ? "" : ",'Cluster':{'ID':'" + swarmId + "'}";
        return FakeDaemon.ok("{'Swarm':{'NodeID':'" + nodeId + "'" + cluster + "}}");
      }
      if (request.path().matches("/swarm/(init|restore).*") && nodeId.isEmpty()) {
        become("new-node", "new-swarm");
        return FakeDaemon.ok("'new-node'");
      }
      if (swarmId.isEmpty()) {
        return FakeDaemon.error(503, "no leader on '" + nodeId + "'");
      }
      return request.path().equals("/swarm")
          ? FakeDaemon.ok("{'ID':'" + swarmId + "'}")
          : FakeDaemon.ok("{}");
    }

    List<String> changes() {
      return daemon.requests().stream()
          .filter(request -> !request.method().equals("GET"))
          .map(FakeDaemon.Request::path)
          .toList();
    }

    @Override
    public void close() throws IOException {
      daemon.close();
    }
  }

  @BeforeEach
  void storeContext() throws IOException {
    first = new FakeHost(home, "first");
    second = new FakeHost(home, "second");
    ClientContext context = ClientContext.EMPTY.forSwarm("staging");
    for (String node : List.of("first", "second")) {
      context = context.withNode(node, SshLogin.of(SshTarget.parse("ssh://" + node), ""), false);
    }
    store().save("staging", context.at(List.of(first.daemon.host(), second.daemon.host())), false);
  }

  private ContextStore store() {
    return new ContextStore(Map.of("HOME", home.toString()));
  }

  private Outcome run(String context, String... words) throws IOException {
    return new CommandRunner(home, _ -> FakeDaemon.error(500, "local"))
        .withEnvironment(Map.of("HOME", home.toString(), "SWARM_CONTEXT", context))
        .run(words);
  }

  private Outcome runOn(FakeHost host, String... words) throws IOException {
    Stream<String> flags = Stream.of("--context", "staging", "--host", host.daemon.host());
    return run("", Stream.concat(flags, Stream.of(words)).toArray(String[]::new));
  }

  @Test
  void aManagerOfAnotherSwarmIsSkipped() throws IOException {
    first.become("moved", "production");
    assertEquals(0, run("staging", "secret", "rm", "key").code());
    assertEquals(List.of(), first.changes());
    assertEquals(List.of("/secrets/key"), second.changes());
  }

  @Test
  void aHostOfAnotherSwarmIsNotUsedEvenIfNoOtherAnswers() throws IOException {
    second.close();
    for (String swarmId : List.of("production", "")) {
      first.become("moved", swarmId);
      for (Outcome refused :
          List.of(
              run("staging", "secret", "rm", "key"),
              runOn(first, "leave", "--force"),
              runOn(first, "init", "--force-new-cluster"))) {
        assertTrue(refused.code() == 1 && refused.err().contains("in another swarm"), refused::err);
      }
    }
    assertEquals(List.of(), first.changes());
    assertEquals("staging", store().load("staging").swarmId());
  }

  @Test
  void withoutALeaderAKnownNodeAnswersRatherThanAnEmptyHost() throws IOException {
    first.become("", "");
    second.become("second", "");
    String error = run("staging", "secret", "rm", "key").err();
    assertTrue(error.contains("no leader on 'second'"), error);
  }

  @Test
  void initAndRestoreRenewTheIdEvenIfALaterStepFails() throws IOException {
    String file = Files.writeString(home.resolve("backup"), "key").toString();
    for (List<String> command :
        List.of(List.of("init"), List.of("restore", "--key-file", file, file))) {
      store()
          .change(
              "staging",
              context ->
                  context
                      .forSwarm("staging")
                      .at(List.of(first.daemon.host(), second.daemon.host())));
      first.become("", "");
      String notes = runOn(first, command.toArray(String[]::new)).err();
      assertEquals("new-swarm", store().load("staging").swarmId(), notes);
      assertEquals(List.of(first.daemon.host()), store().load("staging").hosts());
    }
  }

  @Test
  void aSwarmOnAnUnrelatedHostLeavesTheContextAlone() throws IOException {
    ClientContext before = store().load("staging");
    try (FakeHost other = new FakeHost(home, "other")) {
      other.become("", "");
      assertTrue(runOn(other, "init").err().contains("keeps its swarm"));
    }
    assertEquals(before, store().load("staging"));
  }

  @Test
  void aContextThatSetupHasNotStoredAcceptsAnySwarm() throws IOException {
    run("", "context", "create", "plain", "--host", first.daemon.host());
    first.become("", "");
    run("plain", "init");
    first.become("moved", "production");
    assertEquals(0, run("plain", "secret", "rm", "key").code());
    assertEquals("", store().load("plain").swarmId());
  }
}
