package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Controls the container engine (Docker or Podman) on one host, preloaded with a busybox image. */
public final class ContainerEngineProcess {
  /** The installed docker CLI, which has the version of {@link EngineKind#STOCK}. */
  public static final String CLIENT =
      Files.isExecutable(Path.of("/usr/bin/docker")) ? "/usr/bin/docker" : "docker";

  private static final Duration START_LIMIT = Duration.ofSeconds(60);

  private final Host host;
  private final List<String> options = new ArrayList<>();
  private EngineKind kind = EngineKind.NEWER;
  private ImageStore store = ImageStore.configured();
  private boolean sharesMounts;
  private @Nullable Process process;

  ContainerEngineProcess(Host host) {
    this.host = host;
  }

  public String url() {
    return "unix://" + host.disk().resolve("docker.sock");
  }

  /** Selects the kind of engine for later starts. The default is the newest Docker Engine. */
  public ContainerEngineProcess of(EngineKind next) {
    kind = next;
    return this;
  }

  /** Selects the image store of {@link EngineKind#NEWER}, before the first start. */
  public ContainerEngineProcess with(ImageStore next) {
    store = next;
    return this;
  }

  /**
   * Makes the mounts below the data root visible on the host, as on a real machine, although {@link
   * EngineKind#NEWER} has its own mount namespace. Restarts such an engine if it runs.
   */
  public ContainerEngineProcess sharingMounts() {
    boolean restart =
        !sharesMounts && kind == EngineKind.NEWER && process != null && process.isAlive();
    sharesMounts = true;
    if (restart) {
      stop();
      startAgain();
    }
    return this;
  }

  boolean sharesMounts() {
    return sharesMounts;
  }

  public ImageStore store() {
    return store;
  }

  /** Returns a command line for the docker CLI that comes with {@link EngineKind#NEWER}. */
  public static List<String> newerClient(String url, List<String> arguments) {
    return EngineRootFilesystem.DOCKER.inside(
        Stream.concat(Stream.of("docker", "--host=" + url), arguments.stream()).toList());
  }

  /** Returns that CLI's binary, for a measurement that must not include entering its root. */
  public static Path newerClientFile() {
    return EngineRootFilesystem.DOCKER.path().resolve("usr/bin/docker");
  }

  /** Adds a dockerd option for later starts. */
  public ContainerEngineProcess with(String option) {
    options.add(option);
    return this;
  }

  /** Returns the command line that starts the engine on its host. */
  public List<String> command() {
    return kind.command(host);
  }

  List<String> options() {
    return options;
  }

  /** Stops the engine with SIGTERM and waits for it to exit. */
  public void stop() {
    end(ProcessHandle::destroy);
  }

  /** Kills only the engine, with SIGKILL. Its containers keep running. */
  public void kill() {
    end(ProcessHandle::destroyForcibly);
  }

  private void end(Consumer<ProcessHandle> how) {
    Process running = process;
    assertTrue(running != null, "the engine of " + host + " is not running");
    running.children().forEach(how);
    try {
      running.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Starts the engine on a host that was just powered on, and waits until it responds.
   *
   * @return the startup time
   */
  public Duration start() {
    // A real host keeps this state under /run and loses it on power-off.
    host.run("rm", "-rf", host.disk().resolve("run").toString()).ok();
    Duration took = startAgain();
    if (!quietly("image", "inspect", "busybox:latest").succeeded()) {
      importImage();
    }
    return took;
  }

  /**
   * Restarts the engine after it has exited, and waits until it responds.
   *
   * @return the startup time
   */
  public Duration startAgain() {
    launch();
    return Poller.await(
        "the engine of " + host + " answers",
        START_LIMIT,
        () -> {
          assertTrue(process != null && process.isAlive(), "it ended: see " + host.log("engine"));
          return quietly("version").succeeded();
        });
  }

  /** Starts the engine without waiting until it responds. */
  public void launch() {
    host.run("rm", "-f", host.disk().resolve("docker.pid").toString()).ok();
    if (sharesMounts) {
      String share =
          "mkdir -p $0 && { mountpoint -q $0 || mount --bind $0 $0; } && mount --make-shared $0";
      host.run("sh", "-c", share, host.disk().resolve("engine").toString()).ok();
    }
    process = host.start(kind.command(host), Map.of(), host.log("engine"));
  }

  /** Returns the process ID of the running engine, as this JVM sees it. */
  public long pid() {
    return Objects.requireNonNull(process).children().findFirst().orElseThrow().pid();
  }

  private void importImage() {
    Path root = BusyboxImage.at(host.lab().directory());
    Path tar = host.disk().resolve("image.tar");
    ExternalCommands.run(List.of("tar", "-C", root.toString(), "-cf", tar.toString(), ".")).ok();
    docker("import", "-c", "ENV PATH=/bin", tar.toString(), "busybox:latest").ok();
  }

  public CommandResult docker(String... arguments) {
    CommandResult commandResult = quietly(arguments);
    host.lab().journal().ran(commandResult);
    return commandResult;
  }

  private CommandResult quietly(String... arguments) {
    List<String> words = new ArrayList<>(List.of(CLIENT, "-H", url()));
    words.addAll(List.of(arguments));
    return ExternalCommands.run(words);
  }

  /** Returns the IDs of the installed plugins. Works while the host is off. */
  List<String> pluginIds() {
    String[] names = host.disk().resolve("engine/plugins").toFile().list();
    return names == null
        ? List.of()
        : Stream.of(names).filter(name -> name.matches("[0-9a-f]{64}")).toList();
  }

  public List<String> tasks() {
    List<String> ids =
        quietly("ps", "-q", "--no-trunc", "--filter", "label=com.docker.swarm.task.id")
            .ok()
            .lines()
            .sorted()
            .toList();
    List<String> tasks = new ArrayList<>();
    for (String id : ids) {
      tasks.add(id + " " + quietly("inspect", "--format", "{{.State.StartedAt}}", id).line());
    }
    return tasks;
  }

  /** Reads the engine's node certificate from disk. The engine must be in a swarm. */
  public X509Certificate certificate() {
    Path file = host.disk().resolve("engine/swarm/certificates/swarm-node.crt");
    return certificate(file);
  }

  public static X509Certificate certificate(Path file) {
    try (InputStream bytes = new ByteArrayInputStream(Files.readAllBytes(file))) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
