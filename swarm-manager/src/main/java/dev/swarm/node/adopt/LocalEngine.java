package dev.swarm.node.adopt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.core.api.Privilege;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.AnonymousData;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.network.dns.DockerdProcess;
import dev.swarm.worker.runtime.host.EngineHost;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether this machine's Docker Engine runs, and where it keeps its files, even while it
 * is stopped. Never starts the engine, not even through systemd's socket activation. Methods block.
 * Thread-safe.
 */
final class LocalEngine {
  static final String STOP = "stop Docker with 'systemctl stop docker.socket docker.service'";

  private static final String DATA_ROOT = "data-root";
  private static final String EXEC_ROOT = "exec-root";

  /** The flags column of a listening socket in {@code /proc/net/unix}. */
  private static final String LISTENING = "00010000";

  private static final int FLAGS_FIELD = 3;
  private static final int PATH_FIELD = 7;

  private final EngineHost host;
  private final Path root;

  /** The engine's directories when it was last seen running, by setting name. */
  private final Map<String, String> lastSeen = new ConcurrentHashMap<>();

  /**
   * A running engine's description of itself.
   *
   * @param swarmState the state of its swarm mode, such as inactive, active or locked
   */
  record Info(String rootDir, String swarmState) {
    boolean isSwarmMember() {
      return !swarmState.isEmpty() && !swarmState.equals("inactive");
    }
  }

  /** {@code root} is the root of the file system. */
  LocalEngine(EngineHost host, Path root) {
    this.host = host;
    this.root = root;
  }

  boolean isConfigured() {
    return host.socket().isPresent();
  }

  Set<Privilege> privileges() {
    return host.privileges();
  }

  /**
   * Returns why this daemon's configuration would cut the engine's tasks off from their overlay
   * networks.
   *
   * @param hasDockerPeers whether Docker Engine nodes share those networks
   */
  Optional<String> overlayLimitation(boolean hasDockerPeers) {
    if (!isConfigured()) {
      return Optional.empty();
    }
    if (!host.providesOverlays()) {
      return Optional.of("this daemon was started without overlay networking");
    }
    return hasDockerPeers && !host.gossips()
        ? Optional.of("Docker Engine nodes cannot reach them, because this daemon has --no-gossip")
        : Optional.empty();
  }

  /** Returns empty if no engine answers. */
  Optional<Info> info() {
    return observe().info();
  }

  /**
   * The engine's state at one moment.
   *
   * @param hasProcess whether a dockerd runs, which may be starting or stopping
   * @param activatable whether systemd would start the stopped engine on the next connection
   */
  record Observation(Optional<Info> info, boolean hasProcess, boolean activatable, Path dataRoot) {
    Path swarmDirectory() {
      return dataRoot.resolve("swarm");
    }

    boolean runs() {
      return hasProcess || info.isPresent();
    }

    /** Whether the engine looks for its swarm state at {@code directory}. */
    boolean owns(Path directory) {
      return directory.endsWith("swarm") && isSameFile(directory.resolveSibling("."), dataRoot);
    }
  }

  /** Finds the running dockerd, and remembers its directories for the time when it is stopped. */
  Optional<DockerdProcess> inspectProcess() {
    Optional<DockerdProcess> process = DockerdProcess.find(root.resolve("proc"));
    for (String name : List.of(DATA_ROOT, EXEC_ROOT)) {
      process.flatMap(dockerd -> dockerd.setting(name)).ifPresent(set -> lastSeen.put(name, set));
    }
    return process;
  }

  Observation observe() {
    Optional<DockerdProcess> process = inspectProcess();
    boolean activatable =
        process.isEmpty() && Files.isDirectory(root.resolve("run/systemd/system")) && isListening();
    Optional<Info> info = activatable ? Optional.empty() : host.info().map(LocalEngine::parseInfo);
    info.map(Info::rootDir)
        .filter(directory -> !directory.isEmpty())
        .ifPresent(directory -> lastSeen.put(DATA_ROOT, directory));
    return new Observation(
        info, process.isPresent(), activatable, directory(DATA_ROOT, "var/lib/docker"));
  }

  private static Info parseInfo(JsonNode info) {
    return new Info(
        info.path("DockerRootDir").asText(), info.path("Swarm").path("LocalNodeState").asText());
  }

  /** Returns the data that the engine deletes when it stops; nothing if it runs no swarm tasks. */
  List<AnonymousData> anonymousData(Observation engine) {
    try {
      return engine.info().filter(Info::isSwarmMember).isPresent()
          ? host.anonymousData()
          : List.of();
    } catch (IOException e) {
      throw new SwarmException("cannot list the tasks' anonymous volumes: " + Reason.of(e), e);
    }
  }

  /** Removes the kernel state that Docker's swarm mode leaves behind after a crash. */
  void removeSwarmModeLeftovers() throws IOException {
    Observation now = observe();
    // A running engine must confirm that it no longer uses that state.
    if (!now.runs() || now.info().filter(info -> !info.isSwarmMember()).isPresent()) {
      host.removeSwarmModeLeftovers(directory(EXEC_ROOT, "var/run/docker"));
    }
  }

  /** Like {@link #removeSwarmModeLeftovers}, but only logs a failure. */
  void tryRemoveSwarmModeLeftovers() {
    try {
      removeSwarmModeLeftovers();
    } catch (IOException e) {
      LoggerFactory.getLogger(LocalEngine.class)
          .warn(
              "cannot remove the network configuration that Docker's swarm mode left in the kernel;"
                  + " if overlay networks fail on this node, reboot it: {}",
              Reason.of(e));
    }
  }

  private Path directory(String setting, String fallback) {
    return Optional.ofNullable(lastSeen.get(setting))
        .or(() -> configured(setting))
        .filter(path -> path.startsWith("/") && path.indexOf(0) < 0)
        .map(Path::of)
        .orElse(root.resolve(fallback));
  }

  private Optional<String> configured(String setting) {
    try {
      byte[] config = Files.readAllBytes(root.resolve("etc/docker/daemon.json"));
      return Optional.ofNullable(new ObjectMapper().readTree(config).path(setting).textValue());
    } catch (IOException missingOrInvalid) {
      return Optional.empty();
    }
  }

  /** Whether any process listens on the engine's socket, judged without connecting to it. */
  private boolean isListening() {
    Path socket = host.socket().orElse(root.resolve("run/docker.sock"));
    try {
      return Files.readAllLines(root.resolve("proc/net/unix"), StandardCharsets.ISO_8859_1).stream()
          .map(line -> line.split(" +", PATH_FIELD + 1))
          .filter(fields -> fields.length > PATH_FIELD && fields[FLAGS_FIELD].equals(LISTENING))
          .map(fields -> fields[PATH_FIELD])
          .filter(path -> path.endsWith("/" + socket.getFileName()))
          .anyMatch(path -> isSameFile(Path.of(path), socket));
    } catch (IOException | InvalidPathException e) {
      return false;
    }
  }

  private static boolean isSameFile(Path first, Path second) {
    try {
      return Files.isSameFile(first, second);
    } catch (IOException missing) {
      return false;
    }
  }
}
