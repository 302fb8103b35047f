package dev.swarm.cli.daemon;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.swarm.cli.daemon.InProcessNodes.TestNode;
import dev.swarm.cli.remedy.MessageCase;
import dev.swarm.cli.remedy.Terminal;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.testing.DockerDirectoryWriter;
import dev.swarm.testing.DockerStateBuilder;
import dev.swarm.testing.FreePorts;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.runtime.DockerRuntime;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Follows the advice of errors and notes about membership, locks and users, on real nodes. */
class NodeMessageTest extends NodeRemedyScenario implements Terminal {
  private static final Logger LOG = (Logger) LoggerFactory.getLogger("dev.swarm");
  private static final String DOCKER_WORKER = "dockerworker0000000000001";

  private final Map<String, TestNode> named = new HashMap<>();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Level level = LOG.getLevel();
  private final List<ServerSocket> occupied = new ArrayList<>();
  @AutoClose private @Nullable BrokenDockerEngine engine;

  static Stream<MessageCase> cases() {
    return MessageCase.Table.NODES.cases();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void adviceWorks(MessageCase test) {
    named.put(manager.name, manager);
    log.start();
    LOG.addAppender(log);
    LOG.setLevel(Level.INFO);
    test.play(this, folder);
  }

  @AfterEach
  void release() throws IOException {
    LOG.detachAppender(log);
    LOG.setLevel(level);
    for (ServerSocket socket : occupied) {
      socket.close();
    }
  }

  /** Answers the question of {@code swarm adopt}, which only a terminal can. */
  @Override
  public Output follow(String line) {
    return swarm(line.startsWith("adopt") ? line + " --yes" : line);
  }

  @Override
  public String read(String source) {
    assertEquals("log", source);
    synchronized (log) {
      return log.list.stream().map(ILoggingEvent::getFormattedMessage).collect(joining("\n"));
    }
  }

  @Override
  public void arrange(String step, Map<String, String> variables) {
    String[] words = step.split(" ", 2);
    try {
      arrange(words[0], words[1], variables);
    } catch (IOException | CredentialException e) {
      throw new AssertionError(e);
    }
  }

  private void arrange(String verb, String name, Map<String, String> variables)
      throws IOException, CredentialException {
    switch (verb) {
      case "port" -> variables.put(name, String.valueOf(FreePorts.port()));
      case "occupy" ->
          occupied.add(
              new ServerSocket(Integer.parseInt(name), 1, InetAddress.getLoopbackAddress()));
      case "address" -> variables.put(name, node(name).address());
      case "on" -> logInTo(node(name));
      case "worker" -> node(name).join(manager, NodeRole.WORKER);
      case "manager" -> {
        TestNode joined = node(name);
        joined.join(manager, NodeRole.MANAGER);
        assertTrue(await(() -> manager.hasManager(joined)));
      }
      case "joining" -> node(name).startJoinToUnreachableManager();
      case "type" -> type(name);
      case "stop" -> node(name).close();
      case "restart" -> start(node(name));
      case "expire" -> expireCertificate(node(name), Duration.ofDays(-1));
      case "copy" -> copyFiles(name.split(" "));
      case "docker" -> writeDockerState(List.of(name.split(" ")), variables);
      case "engine" -> setEngine(name.equals("breaks"));
      case "interrupt" -> interruptAdoption(name);
      default -> throw new IllegalArgumentException("unknown step: " + verb);
    }
  }

  @Override
  public boolean waitUntil(BooleanSupplier condition) {
    return await(condition);
  }

  /**
   * Writes the directories of a Docker swarm for the node d1, and logs in to it. The swarm can be
   * {@code locked}, and can have a {@code worker}, for the node d2. The node d1 can use a Docker
   * {@code engine}.
   */
  private void writeDockerState(List<String> options, Map<String, String> variables)
      throws IOException {
    DockerStateBuilder docker = new DockerStateBuilder(node("d1").address());
    if (options.contains("locked")) {
      variables.put("key", docker.autolock().unlockKey());
    }
    if (options.contains("worker")) {
      DockerDirectoryWriter.of(docker.worker(DOCKER_WORKER, "d2").build())
          .asWorker(DOCKER_WORKER)
          .write(folder.resolve("d2/swarm"));
      node("d2").restartWith(node -> node.engine(SimpleEngine.of("container", _ -> {})));
    }
    if (options.contains("engine")) {
      node("d1")
          .restartWith(
              node -> node.docker(DockerRuntime.builder(folder.resolve("d.sock")).build()));
    }
    DockerDirectoryWriter.of(docker.build()).write(folder.resolve("d1/swarm"));
    Path settings = folder.resolve("d1/swarm/docker-state.json");
    Files.writeString(settings, Files.readString(settings).replace("0.0.0.0", "127.0.0.1"));
    logInTo(node("d1"));
  }

  private void setEngine(boolean broken) throws IOException {
    if (broken) {
      Files.createDirectories(folder.resolve("d1/swarm")); // as a restarted engine does
      engine = new BrokenDockerEngine(folder.resolve("d.sock"), folder.resolve("d1"));
    } else {
      Objects.requireNonNull(engine).close();
    }
  }

  /** Restarts the adopted node d1 as if it had crashed in this step of its journal. */
  private void interruptAdoption(String step) throws IOException {
    TestNode node = node("d1");
    node.close();
    Path journal = node.dataDir.resolve("adoption.json");
    Files.writeString(journal, Files.readString(journal).replaceFirst("IMPORTED|RESUMED", step));
    start(node);
  }

  private void copyFiles(String[] directories) throws IOException {
    Path target = Files.createDirectories(folder.resolve(directories[1]));
    try (Stream<Path> files = Files.list(folder.resolve(directories[0]))) {
      for (Path file : files.toList()) {
        Files.copy(file, target.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private TestNode node(String name) throws IOException {
    TestNode node = named.containsKey(name) ? named.get(name) : nodes.node(name);
    named.put(name, node);
    return node;
  }
}
