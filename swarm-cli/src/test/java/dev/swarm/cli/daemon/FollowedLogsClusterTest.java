package dev.swarm.cli.daemon;

import static dev.swarm.cli.daemon.InProcessNodes.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.framework.CommandContext.ClientEnvironment;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.connection.StreamingHttpExchange;
import dev.swarm.cli.daemon.api.EngineApiServer;
import dev.swarm.cli.daemon.api.routes.backend.SwarmNodeApiAdapter;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.RandomIds;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.client.JoinTokens;
import dev.swarm.node.client.ServiceBuilder;
import dev.swarm.node.client.Specs;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.engine.SimpleEngine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows logs with the CLI, through a follower among three managers on loopback. */
class FollowedLogsClusterTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir Path directory;
  private final BlockingQueue<String> output = new LinkedBlockingQueue<>();
  private final List<AutoCloseable> open = new ArrayList<>();

  private record Command(
      Future<Integer> code, ByteArrayOutputStream out, ByteArrayOutputStream err) {}

  @AfterEach
  void stop() throws Exception {
    while (!open.isEmpty()) {
      open.removeLast().close();
    }
  }

  @Test
  void logsContinueAcrossALeaderChangeAndFailWhenTheDaemonStops() throws Exception {
    String address = InProcessNodes.freeAddress();
    SwarmNode leader = start("first", address);
    leader.init(address);
    JoinTokens tokens = leader.client().joinTokens();
    SwarmNode second = start("second", InProcessNodes.freeAddress());
    second.join(tokens.manager(), address);
    start("third", InProcessNodes.freeAddress()).join(tokens.manager(), address);
    SwarmClient client = second.client();
    client.services().create(inStack("removed").replicas(0));
    String task =
        client
            .services()
            .create(inStack("web").constraint("node.hostname==third"))
            .awaitRunning(LIMIT)
            .getFirst()
            .getId();
    EngineApiServer daemon = serve(second);
    output.add("1\n2");
    Command all = follow("service logs web");
    assertPrints(all, "1\n2\n");
    List<Command> tails =
        List.of(
            follow("service logs --tail 1 web"),
            follow("service logs --tail 1 " + task),
            follow("stack logs --tail 1 shop"));
    tails.forEach(tail -> assertPrints(tail, "2\n"));
    client.services().remove("removed");

    leader.close();
    output.add("3\n4\n5");

    assertPrints(all, "1\n2\n3\n4\n5\n");
    tails.forEach(tail -> assertPrints(tail, "2\n3\n4\n5\n"));

    daemon.close();

    assertEquals(1, all.code().get());
    for (Command tail : tails) {
      assertEquals(1, tail.code().get());
      assertTrue(tail.err().toString(UTF_8).contains("the daemon"), tail::toString);
    }
  }

  @Test
  void dashboardsRoutesSearchTheLogNameALostNodeAndHideValues() throws Exception {
    String address = InProcessNodes.freeAddress();
    SwarmNode manager = start("manager", address);
    manager.init(address);
    SwarmNode worker = start("worker", InProcessNodes.freeAddress());
    worker.join(manager.client().joinTokens().worker(), address);
    String node =
        manager
            .client()
            .services()
            .create(inStack("web").env("DB_PW", "hunter2").constraint("node.hostname==worker"))
            .awaitRunning(LIMIT)
            .getFirst()
            .getNodeId();
    serve(manager);
    output.add("an Error\nfine");
    RequestTarget search = RequestTarget.of("stacks", "shop", "log-lines").with("search", "error");
    await("the line is found", () -> !get(search).path("Lines").isEmpty());

    assertEquals(List.of("an Error\n"), get(search).findValuesAsText("Text"));
    for (String list : List.of("services", "tasks")) {
      String json = get(RequestTarget.of(list).with("hideValues", "1")).toString();
      assertTrue(json.contains("DB_PW=(hidden)"), json);
      assertFalse(json.contains("hunter2"), json);
    }

    worker.close();
    await(
        "the page names the node",
        () -> get(search).findValuesAsText("Reason").contains("the node is not available"));
    assertEquals(List.of(node), get(search).findValuesAsText("NodeID"));
  }

  private JsonNode get(RequestTarget target) {
    Endpoint daemon = new Endpoint.Unix(directory.resolve("api.sock"));
    try (var exchange = StreamingHttpExchange.begin(daemon, "GET", target, Map.of(), null)) {
      return Json.read(exchange.reply().body());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ServiceBuilder inStack(String name) {
    return Specs.container(name, "nginx").label("com.docker.stack.namespace", "shop");
  }

  private static void assertPrints(Command command, String expected) {
    await(
        "the lines are printed",
        () -> command.code().isDone() || command.out().size() >= expected.length());
    assertEquals(expected, command.out().toString(UTF_8), command::toString);
  }

  private SwarmNode start(String name, String address) throws IOException {
    var engine =
        SimpleEngine.of(
            "container",
            task -> {
              while (true) {
                task.log(output.take());
              }
            });
    open.add(engine);
    SwarmNode node =
        SwarmNode.builder(directory.resolve(name))
            .hostname(name)
            .listen(address)
            .engine(engine)
            .start();
    open.add(node);
    return node;
  }

  private EngineApiServer serve(SwarmNode node) throws IOException {
    SwarmNodeApiAdapter api =
        new SwarmNodeApiAdapter(node, new CountDownLatch(0), Duration.ZERO, new SystemClock());
    EngineApiServer server =
        EngineApiServer.start(
            new EngineApiServer.ListenAddresses(List.of(directory.resolve("api.sock")), List.of()),
            HostInfoReader.identity("second"),
            api,
            api::leader,
            new RandomIds(new SecureRandom()),
            new SystemClock(),
            Optional.empty());
    open.add(server);
    return server;
  }

  private Command follow(String line) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    ClientEnvironment environment =
        new ClientEnvironment(
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8),
            InputStream.nullInputStream(),
            Map.of(),
            InstantSource.system(),
            Sleeper.real(),
            false);
    List<String> words = List.of((line + " --follow --raw").split(" "));
    String host = "unix://" + directory.resolve("api.sock");
    FutureTask<Integer> code =
        new FutureTask<>(() -> CommandDispatcher.run(words, host, environment));
    Thread.ofPlatform().daemon().start(code);
    return new Command(code, out, err);
  }
}
