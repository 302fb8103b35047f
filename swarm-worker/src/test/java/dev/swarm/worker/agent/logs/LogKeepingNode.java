package dev.swarm.worker.agent.logs;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.host.ThreadEventLoop;
import dev.swarm.v1.SyncKeptLogsRequest;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogStream;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.PublishLogsMessage;
import docker.swarmkit.v1.SubscriptionMessage;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskState;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** The parts of an agent that keep and send logs, on real threads and files and a virtual clock. */
final class LogKeepingNode implements AutoCloseable {
  final VirtualTime clock = new VirtualTime(Instant.parse("2027-01-01T00:00:00Z"));
  final LoggingEngine engine = new LoggingEngine();
  final Map<String, Task> tasks = new ConcurrentHashMap<>();
  volatile LogArchive.Space space = new LogArchive.Space(100L << 30, 50L << 30);
  LogArchive archive;
  LogKeeper keeper;
  LogKeepingEngine keeping;

  private final Path directory;
  private final int segmentsMax;
  private final List<Throwable> failures = new ArrayList<>();
  private final ThreadEventLoop loop = new ThreadEventLoop("agent", failures::add);
  private final ExecutorService threads = Executors.newCachedThreadPool();

  LogKeepingNode(Path directory, int segmentsMax) {
    this.directory = directory;
    this.segmentsMax = segmentsMax;
    start();
  }

  private void start() {
    archive = new LogArchive(directory, clock, () -> space, segmentsMax);
    keeper = new LogKeeper(archive, engine, loop, threads, clock, tasks::values);
    keeping = new LogKeepingEngine(engine, keeper, loop, id -> Optional.ofNullable(tasks.get(id)));
  }

  /** Keeps only the files, the task records and the engine. */
  void restart() {
    onLoop(() -> {
      keeper.close();
      return CompletableFuture.completedStage(true);
    });
    start();
  }

  <T> T onLoop(Supplier<CompletionStage<T>> call) {
    return CompletableFuture.supplyAsync(call, loop::execute).thenCompose(stage -> stage).join();
  }

  List<String> sync(String... removed) {
    SyncKeptLogsRequest request =
        SyncKeptLogsRequest.newBuilder().addAllRemovedServiceIds(List.of(removed)).build();
    return onLoop(() -> keeper.sync(request)).getServiceIdsList();
  }

  /** Adds a task that writes a line each millisecond, and fails. */
  Task run(String service, String id, List<String> texts) {
    List<LogMessage> lines = new ArrayList<>();
    for (String text : texts) {
      clock.pass(Duration.ofMillis(1));
      lines.add(
          LogMessage.newBuilder()
              .setTimestamp(Durations.toWire(clock.now()))
              .setStream(LogStream.LOG_STREAM_STDOUT)
              .setData(ByteString.copyFromUtf8(text))
              .build());
    }
    engine.logs.put(id, lines);
    Task.Builder task =
        Task.newBuilder().setId(id).setServiceId(service).setNodeId("n1").setSlot(3);
    task.getSpecBuilder().getContainerBuilder().setImage("app").addEnv("PASSWORD=hunter2");
    task.getStatusBuilder().setState(TaskState.FAILED).setTimestamp(Durations.toWire(clock.now()));
    Task failed = task.build();
    tasks.put(id, failed);
    return failed;
  }

  void remove(String id) {
    keeping.remove(id).toCompletableFuture().join();
    tasks.remove(id);
  }

  void runAndRemove(String service, String id, String... texts) {
    remove(run(service, id, List.of(texts)).getId());
  }

  List<String> read(String service) {
    return read(service, LogSubscriptionOptions.newBuilder());
  }

  List<String> read(String service, LogSubscriptionOptions.Builder options) {
    return publish(LogSelector.newBuilder().addServiceIds(service), options.setKept(true)).stream()
        .flatMap(batch -> batch.getMessagesList().stream())
        .map(line -> line.getData().toStringUtf8())
        .toList();
  }

  List<PublishLogsMessage> publish(
      LogSelector.Builder selector, LogSubscriptionOptions.Builder options) {
    Batches batches = new Batches();
    LogPublisher publisher =
        new LogPublisher(
            engine, Optional.of(keeping), loop, () -> "n1", tasks::values, _ -> TaskState.FAILED);
    return onLoop(() -> {
      publisher.open(
          (AgentLink)
              Proxy.newProxyInstance(
                  AgentLink.class.getClassLoader(),
                  new Class<?>[] {AgentLink.class},
                  (_, _, _) -> batches));
      publisher.accept(
          SubscriptionMessage.newBuilder()
              .setId("sub")
              .setSelector(selector)
              .setOptions(options)
              .setKept(options.getKept())
              .build());
      return batches.all;
    });
  }

  private static final class Batches implements AgentLink.LogPublication {
    final CompletableFuture<List<PublishLogsMessage>> all = new CompletableFuture<>();
    private final List<PublishLogsMessage> sent = new ArrayList<>();

    @Override
    public boolean ready() {
      return true;
    }

    @Override
    public void send(PublishLogsMessage message) {
      sent.add(message);
    }

    @Override
    public boolean ended() {
      return false;
    }

    @Override
    public void complete() {
      all.complete(sent);
    }
  }

  @Override
  public void close() {
    engine.readable.complete(null);
    threads.close();
    loop.close();
    if (!failures.isEmpty()) {
      throw new AssertionError(failures.getFirst());
    }
  }
}
