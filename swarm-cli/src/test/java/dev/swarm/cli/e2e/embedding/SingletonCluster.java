package dev.swarm.cli.e2e.embedding;

import static dev.swarm.cli.e2e.embedding.SingletonCopy.LIMIT;
import static java.util.stream.Collectors.joining;

import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.testing.FreePorts;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The copies of one program of {@code examples/singletons}, on loopback. */
final class SingletonCluster implements AutoCloseable {
  enum Library {
    SWARM,
    CURATOR,
    HAZELCAST;

    String module() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * @param overlap how long the paused copy worked beside its replacement after it had resumed;
   *     empty if it still worked after {@link #OVERLAP_LIMIT}
   */
  record Pause(Duration gap, Optional<Duration> overlap) {}

  static final Duration OVERLAP_LIMIT = Duration.ofSeconds(10);

  private static final String QUIET = "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn";

  /** Lets the work that follows a copy's start end, such as Hazelcast's migrations. */
  private static final Duration SETTLE = Duration.ofSeconds(2);

  final Library library;
  private final ExampleProject project;
  private final Path directory;
  private final ScenarioLog journal;
  private final List<SingletonCopy> copies = new ArrayList<>();
  private final List<SingletonCopy> servers = new ArrayList<>();

  SingletonCluster(Library library, ExampleProject project, Path directory, ScenarioLog journal) {
    this.library = library;
    this.project = project;
    this.directory = directory;
    this.journal = journal;
  }

  /** Starts a new cluster, and returns the first working copy's CPU time until it worked. */
  Duration start(int size) throws IOException {
    String name = library.module() + "-" + size;
    Path data = Files.createDirectory(directory.resolve(name));
    List<Integer> ports = Stream.generate(FreePorts::port).limit(size).toList();
    String peers = ports.stream().map(port -> "127.0.0.1:" + port).collect(joining(","));
    String zooKeeper = library == Library.CURATOR ? startZooKeeper(name, data) : "";
    for (int port : ports) {
      List<String> command = new ArrayList<>(command(library.module(), QUIET, "Singleton"));
      command.addAll(
          switch (library) {
            case SWARM -> List.of("" + port, peers, data + "/" + port, FreePorts.address());
            case CURATOR -> List.of(zooKeeper);
            case HAZELCAST -> List.of("" + port, peers);
          });
      copies.add(new SingletonCopy(command, journal.processLog(name + "-" + port)));
    }
    copies.forEach(SingletonCopy::start);
    copies.forEach(SingletonCopy::awaitReady);
    SingletonCopy first = awaitSole("has worked", copy -> !copy.reported("cpu").isEmpty());
    return Duration.ofMillis(first.reported("cpu").getFirst());
  }

  /** Leaves all modules visible, because a limit would disable the JDK's class data sharing. */
  private List<String> command(String module, String... arguments) throws IOException {
    return JavaCommand.command(project.classPath(module), arguments);
  }

  /** Returns the server's address. The tick time is that of ZooKeeper's sample configuration. */
  private String startZooKeeper(String name, Path data) throws IOException {
    int port = FreePorts.port();
    Path config =
        Files.writeString(
            data.resolve("zoo.cfg"),
            """
            tickTime=2000
            dataDir=%s
            clientPortAddress=127.0.0.1
            clientPort=%d
            admin.enableServer=false
            """
                .formatted(data, port));
    String main = "org.apache.zookeeper.server.ZooKeeperServerMain";
    List<String> command = command("zookeeper", QUIET, main, "" + config);
    servers.add(new SingletonCopy(command, journal.processLog(name + "-zookeeper")));
    servers.getLast().start();
    Poller.await(
        "ZooKeeper listens",
        LIMIT,
        () -> {
          try (Socket socket = new Socket("127.0.0.1", port)) {
            return socket.isConnected();
          }
        });
    return "127.0.0.1:" + port;
  }

  /** Returns the CPU time of all copies, without ZooKeeper's. */
  Duration cpuTime() {
    return copies.stream().map(SingletonCopy::cpuTime).reduce(Duration.ZERO, Duration::plus);
  }

  /** Moves Swarm's task to the Raft leader or to a follower. The other libraries have no choice. */
  void placeWork(boolean onLeader) {
    if (library != Library.SWARM) {
      return;
    }
    SingletonCopy leader = awaitSole("leads", SingletonCopy::isLeader);
    if ((awaitWorker() == leader) == onLeader) {
      return;
    }
    SingletonCopy target = onLeader ? leader : othersThan(leader).getFirst();
    target.request("drain");
    Poller.await("the task moves", LIMIT, target::isWorking);
    target.request("activate");
    Poller.pause(SETTLE);
  }

  /** Ends the working copy, and returns the time in which no copy worked. */
  Duration end(String signal) {
    SingletonCopy old = awaitWorker();
    long signalled = old.signal(signal);
    long resumed = awaitReplacement(old);
    old.awaitExit();
    long stopped = old.isWorking() ? signalled : old.reported("stopped").getLast();
    return Duration.ofMillis(resumed - stopped);
  }

  /** Pauses the working copy until another one works. */
  Pause pause() {
    SingletonCopy old = awaitWorker();
    long paused = old.signal("STOP");
    Duration gap = Duration.ofMillis(awaitReplacement(old) - paused);
    long continued = old.signal("CONT");
    Poller.await(
        "the overlap ends, or reaches its limit",
        LIMIT,
        () ->
            !old.isWorking() || System.currentTimeMillis() - continued > OVERLAP_LIMIT.toMillis());
    if (old.isWorking()) {
      return new Pause(gap, Optional.empty());
    }
    long stopped = old.reported("stopped").getLast();
    return new Pause(gap, Optional.of(Duration.ofMillis(stopped - continued)));
  }

  /** Starts the copies that have exited again, with their directories. */
  void restartEnded() {
    List<SingletonCopy> ended = copies.stream().filter(copy -> !copy.isAlive()).toList();
    ended.forEach(SingletonCopy::start);
    ended.forEach(SingletonCopy::awaitReady);
    Poller.pause(SETTLE);
  }

  private long awaitReplacement(SingletonCopy old) {
    return awaitSole("takes over", copy -> copy != old && copy.isWorking())
        .reported("started")
        .getLast();
  }

  private SingletonCopy awaitWorker() {
    return awaitSole("works", SingletonCopy::isWorking);
  }

  private SingletonCopy awaitSole(String what, Predicate<SingletonCopy> condition) {
    List<SingletonCopy> found = new ArrayList<>();
    Poller.await(
        "exactly one copy of %s %s".formatted(library.module(), what),
        LIMIT,
        () -> {
          found.clear();
          copies.stream().filter(condition).forEach(found::add);
          return found.size() == 1;
        });
    return found.getFirst();
  }

  private List<SingletonCopy> othersThan(SingletonCopy one) {
    return copies.stream().filter(copy -> copy != one).toList();
  }

  /** Kills all processes. The cluster can then be started with another size. */
  @Override
  public void close() {
    copies.forEach(SingletonCopy::close);
    servers.forEach(SingletonCopy::close);
    copies.clear();
    servers.clear();
  }
}
