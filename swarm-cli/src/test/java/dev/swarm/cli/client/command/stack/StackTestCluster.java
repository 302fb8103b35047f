package dev.swarm.cli.client.command.stack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.daemon.InProcessNodes;
import dev.swarm.cli.daemon.api.EngineApiServer;
import dev.swarm.cli.daemon.api.http.DaemonVersionAndHostInfo;
import dev.swarm.cli.daemon.api.http.HostFacts;
import dev.swarm.cli.daemon.api.routes.backend.SwarmNodeApiAdapter;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.RandomIds;
import dev.swarm.node.SwarmNode;
import dev.swarm.testing.FreePorts;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * A manager and a worker in this JVM, for running stack commands. The image name selects what a
 * task does: {@code job} completes, {@code crash} logs and fails, and any other image keeps
 * running.
 */
public final class StackTestCluster implements AutoCloseable {
  /** The client's clock runs this many times faster, which shortens its monitor periods. */
  private static final int SPEEDUP = 20;

  /** Entries such as "app_web started" and "app_migrate completed", in order. */
  public final List<String> events = new CopyOnWriteArrayList<>();

  /** Each permit lets one running task exit. */
  public final Semaphore exits = new Semaphore(0);

  /** Receives the name of each gRPC method before the daemon calls it. */
  volatile Consumer<String> beforeCall = _ -> {};

  private final List<SimpleEngine> engines = new ArrayList<>();
  private final SwarmNode manager;
  private final SwarmNode.Builder workerOptions;
  private SwarmNode worker;
  private final EngineApiServer server;
  private final String host;

  public StackTestCluster(Path directory) throws IOException {
    this(directory, (engine, _) -> engine);
  }

  /**
   * {@code extras} receives the engine and the name of each node, and returns the node's engine.
   */
  StackTestCluster(Path directory, BiFunction<Engine, String, Engine> extras) throws IOException {
    String address = FreePorts.address();
    manager = node(directory, "manager", extras).listen(address).start();
    workerOptions = node(directory, "worker", extras);
    worker = workerOptions.start();
    var _ = manager.init(address);
    worker.join(manager.client().joinTokens().worker(), address);
    Path socket = directory.resolve("api.sock");
    host = "unix://" + socket;
    SwarmNodeApiAdapter adapter =
        new SwarmNodeApiAdapter(manager, new CountDownLatch(0), Duration.ZERO, new SystemClock());
    server =
        EngineApiServer.start(
            new EngineApiServer.ListenAddresses(List.of(socket), List.of()),
            new DaemonVersionAndHostInfo(
                "0.1.0", 24, 47, "amd64", () -> new HostFacts("host", 2, 1 << 30)),
            adapter,
            () ->
                ClientInterceptors.intercept(
                    adapter.leader(),
                    new ClientInterceptor() {
                      @Override
                      public <Q, R> ClientCall<Q, R> interceptCall(
                          MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                        beforeCall.accept(method.getFullMethodName());
                        return next.newCall(method, options);
                      }
                    }),
            new RandomIds(new SecureRandom()),
            new SystemClock(),
            Optional.empty());
    InProcessNodes.await(
        "both nodes are ready",
        () -> run("", "node", "ls", "--format", "{{.Status}}").out().equals("Ready\nReady\n"));
  }

  private SwarmNode.Builder node(
      Path directory, String name, BiFunction<Engine, String, Engine> extras) {
    engines.add(new FakeContainerEngine());
    return SwarmNode.builder(directory.resolve(name))
        .hostname(name)
        .engine(extras.apply(engines.getLast(), name));
  }

  private final class FakeContainerEngine extends SimpleEngine {
    FakeContainerEngine() {
      super("container");
    }

    /** Every stack has an overlay network, so the node must claim to support one. */
    @Override
    public CompletionStage<EngineOffer> describe() {
      return super.describe()
          .thenApply(offer -> {
            var engine = offer.engine().toBuilder();
            engine.addPluginsBuilder().setType("Network").setName("overlay");
            return new EngineOffer(offer.platform(), offer.resources(), engine.build());
          });
    }

    @Override
    protected void run(TaskContext context) throws InterruptedException {
      String service = context.task().getServiceAnnotations().getName();
      String image = context.task().getSpec().getContainer().getImage();
      events.add(service + " started");
      if (image.startsWith("crash")) {
        context.log("cannot parse app.conf\u001b[2J");
        throw new IllegalStateException("exit 3");
      }
      if (image.startsWith("job")) {
        events.add(service + " completed");
      } else {
        exits.acquire();
      }
    }
  }

  /** Runs {@code swarm stack COMMAND -c - FLAGS STACK} with the Compose file on standard input. */
  Outcome stack(String command, String stack, String file, String... flags) {
    List<String> words =
        new ArrayList<>(List.of("stack", command, "-q", "--timeout=3m", "-c", "-"));
    words.addAll(List.of(flags));
    words.add(stack);
    return run(file, words.toArray(String[]::new));
  }

  public void deploy(String stack, String file, String... flags) {
    Outcome outcome = stack("deploy", stack, file, flags);
    assertEquals(0, outcome.code(), outcome.err());
  }

  public Outcome run(String input, String... words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int code =
        CommandDispatcher.run(
            List.of(words),
            host,
            new CommandContext.ClientEnvironment(
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                new ByteArrayInputStream(input.getBytes(UTF_8)),
                Map.of(),
                InstantSource.system(),
                new FastSleeper(),
                false));
    return new Outcome(code, out.toString(UTF_8), err.toString(UTF_8), List.of());
  }

  void stopWorker() throws IOException {
    worker.close();
  }

  void startWorker() throws IOException {
    worker = workerOptions.start();
  }

  void renameWorker(String hostname) throws IOException {
    worker.close();
    worker = workerOptions.hostname(hostname).start();
  }

  ApiClient api() {
    return new ApiClient(Endpoint.parse(host));
  }

  public JsonNode get(String... path) throws IOException {
    try (ApiClient api = api()) {
      return api.get(RequestTarget.of(path));
    }
  }

  /** Returns the IDs of the stack's tasks that run and should keep running. */
  public Set<String> runningTasks(String stack) throws IOException {
    Set<String> ids = new TreeSet<>();
    for (JsonNode task : get("tasks")) {
      if (task.at("/Spec/ContainerSpec/Labels/com.docker.stack.namespace").asText().equals(stack)
          && task.path("DesiredState").asText().equals("running")
          && task.at("/Status/State").asText().equals("running")) {
        ids.add(task.path("ID").asText());
      }
    }
    return ids;
  }

  @Override
  public void close() throws IOException {
    server.close();
    worker.close();
    manager.close();
    engines.forEach(SimpleEngine::close);
  }

  /** Counts only the pauses between polls, so that a slow machine cannot cause a timeout. */
  private static final class FastSleeper implements Sleeper {
    private long nanos;

    @Override
    public long nanoTime() {
      return nanos;
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
      nanos += duration.toNanos();
      Thread.sleep(duration.dividedBy(SPEEDUP));
    }
  }
}
