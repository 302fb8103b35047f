package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.api.Clock;
import dev.swarm.core.base.docker.LogFrame;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.DurationAndSizeFormatter;
import dev.swarm.v1.UnsavedData;
import dev.swarm.worker.engine.support.BackupTools;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs restic and pauses writers through the Docker Engine API. Thread-safe. */
public final class DockerBackupTools implements BackupTools {
  private static final Logger LOG = LoggerFactory.getLogger(DockerBackupTools.class);

  /** Marks a helper container. A watchdog's value lists the containers that are paused. */
  static final String LABEL = "dev.swarm.backup.helper";

  private static final String NAME = "swarm-backup-";
  private static final int LINE_BYTES_MAX = 32 << 20;
  private static final Duration WATCHDOG_START = Duration.ofSeconds(30);
  private static final Duration RESUME_RETRY = Duration.ofSeconds(1);

  /** Lets restic remove its lock. */
  private static final int STOP_SECONDS = 10;

  /**
   * Resumes the containers after a limit, and first shows that it can reach the engine. The engine
   * has no timed pause, and the daemon may be killed. The official image has only Alpine's nc. That
   * half-closes the connection, which cancels neither the engine's ping nor its unpause.
   */
  static final String WATCHDOG =
      """
      call() {
        if command -v curl >/dev/null; then
          curl -si -X "$1" --unix-socket /engine.sock "http://engine$2"
        else
          printf '%s %s HTTP/1.0\\r\\nContent-Length: 0\\r\\n\\r\\n' "$1" "$2" | nc local:/engine.sock
        fi
      }
      call GET /_ping || exit
      sleep "$1"; shift
      for id; do call POST "/containers/$id/unpause" & done
      wait
      """;

  private final EngineApi api;
  private final Executor threads;
  private final Clock clock;
  private final ImagePullClient pulls;
  private final Set<String> active = ConcurrentHashMap.newKeySet();

  /** {@code threads} must provide a thread for each task. */
  public DockerBackupTools(EngineApi api, Executor threads, Clock clock) {
    this.api = api;
    this.threads = threads;
    this.clock = clock;
    pulls = new ImagePullClient(api, threads, clock);
  }

  @Override
  public int run(Script script, Duration idleLimit, Predicate<String> out, Consumer<String> err)
      throws IOException {
    ObjectNode request = request(script, "");
    request.withObject("/HostConfig").put("NetworkMode", "host");
    try (Helper helper = new Helper(script.image(), request, STOP_SECONDS)) {
      AtomicLong advanced = new AtomicLong(clock.nanoTime());
      await(
          helper.start(
              input(withProxy(script, System.getenv())),
              line -> {
                if (out.test(line)) {
                  advanced.set(clock.nanoTime());
                }
              },
              err),
          idleLimit,
          advanced::get);
      return api.post(helper.path + "/wait").path("StatusCode").asInt(-1);
    }
  }

  /** The variables count as secrets, because a proxy's URL may have a password. */
  static Script withProxy(Script script, Map<String, String> environment) {
    Map<String, String> secrets = new TreeMap<>(environment);
    secrets.keySet().removeIf(name -> !name.matches("(?i)(https?|no)_proxy"));
    secrets.putAll(script.secrets());
    return new Script(script.image(), script.text(), script.arguments(), secrets, script.binds());
  }

  /** Waits until {@code limit} has passed since the time that {@code since} last returned. */
  private void await(Future<?> result, Duration limit, LongSupplier since) throws IOException {
    try {
      for (long left; (left = since.getAsLong() + limit.toNanos() - clock.nanoTime()) > 0; ) {
        try {
          var _ = result.get(left, TimeUnit.NANOSECONDS);
          return;
        } catch (TimeoutException e) {
          LOG.trace("a backup's container is still running");
        }
      }
      throw new IOException("no progress for " + DurationAndSizeFormatter.time(limit));
    } catch (ExecutionException e) {
      throw new IOException(Reason.of(e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the job was cancelled");
    }
  }

  /**
   * Returns the shell's standard input. The engine would write the container's variables to disk,
   * and show them in 'docker inspect'. The braces keep a truncated input from running.
   */
  static ByteBuffer input(Script script) throws IOException {
    StringBuilder text = new StringBuilder("{\n");
    script
        .secrets()
        .forEach((name, value) ->
            text.append("export %s='%s'\n".formatted(name, value.replace("'", "'\\''"))));
    if (text.indexOf("\0") >= 0) {
      throw new IOException("a credential contains a NUL character");
    }
    return StandardCharsets.UTF_8.encode(text + script.text() + "\nexit\n} </dev/null\n");
  }

  static ObjectNode request(Script script, String label) {
    ObjectNode request =
        EngineApi.JSON.createObjectNode().put("Image", script.image()).put("User", "0");
    request.put("OpenStdin", true).put("StdinOnce", true).put("AttachStdin", true);
    ContainerCreateRequest.strings(request, "Entrypoint", List.of("sh", "-s", "--"));
    ContainerCreateRequest.strings(request, "Cmd", script.arguments());
    request.putObject("Labels").put(LABEL, label);
    request.putObject("Healthcheck").putArray("Test").add("NONE");
    // The files must keep their owners and SELinux labels.
    ObjectNode host = request.putObject("HostConfig").put("UsernsMode", "host");
    host.putArray("SecurityOpt").add("label=disable");
    host.putObject("LogConfig").put("Type", "none");
    host.putObject("Tmpfs").put("/run", "");
    ArrayNode mounts = host.putArray("Mounts");
    for (Bind bind : script.binds()) {
      mounts
          .addObject()
          .put("Type", "bind")
          .put("Source", bind.source().toString())
          .put("Target", bind.target())
          .put("ReadOnly", !bind.writable());
    }
    return request;
  }

  @Override
  public Pause pauseWriters(
      String image, Set<String> volumes, Duration limit, Consumer<Duration> lasted)
      throws IOException {
    VolumeWriters writers = VolumeWriters.list(api, volumes);
    // A container that the operator has paused stays paused.
    List<String> ids = List.copyOf(writers.running());
    boolean checked =
        ids.stream()
            .flatMap(id -> api.find("/containers/" + id + "/json").stream())
            .anyMatch(container -> container.at("/State/Health").isObject());
    long armed = clock.nanoTime();
    Optional<Helper> watchdog =
        ids.isEmpty() ? Optional.empty() : Optional.of(watchdog(image, ids, limit));
    long began = clock.nanoTime();
    Runnable end =
        () -> {
          if (resume(ids)) {
            lasted.accept(Duration.ofNanos(ids.isEmpty() ? 0 : clock.nanoTime() - began));
            watchdog.ifPresent(Helper::close);
          }
        };
    VolumeWriters still;
    try {
      still = writers.pause(api);
    } catch (IOException | RuntimeException e) {
      if (e instanceof ApiException call && call.isUnanswered()) {
        // The engine may still carry out the pause, so the watchdog stays until the next job.
        var _ = resume(ids);
        watchdog.ifPresent(helper -> active.remove(helper.id));
      } else {
        end.run();
      }
      throw e;
    }
    return new Pause() {
      @Override
      public void verify() throws IOException {
        if (VolumeWriters.list(api, volumes).noneRanSince(still)) {
          return;
        }
        if (watchdog.isPresent() && clock.nanoTime() - armed >= limit.toNanos()) {
          throw new IOException(
              "the writers resumed, because the last pass took over %d s; raise --pause-limit"
                  .formatted(limit.toSeconds()));
        }
        throw new DisturbedException("a writer started, stopped or resumed during the last pass");
      }

      @Override
      public boolean affectsHealth() {
        return checked;
      }

      @Override
      public void close() {
        end.run();
      }
    };
  }

  @Override
  public List<String> usersOf(String hostPath) {
    return new ContainerData(api).users(hostPath);
  }

  @Override
  public Optional<Path> engineRoot() {
    JsonNode info = api.settings().info();
    return DockerVolumeStore.sharesHostPaths(api, info)
        ? Optional.of(Path.of(info.path("DockerRootDir").asText()))
        : Optional.empty();
  }

  @Override
  public List<UnsavedData> findUnsaved() {
    return new ContainerData(api).unsaved();
  }

  private Helper watchdog(String image, List<String> ids, Duration limit) throws IOException {
    List<String> arguments =
        Stream.concat(Stream.of(Long.toString(limit.toSeconds())), ids.stream()).toList();
    Bind socket = new Bind(Path.of(api.address().getPath()), "/engine.sock", true);
    Script script = new Script(image, WATCHDOG, arguments, Map.of(), List.of(socket));
    ObjectNode request = request(script, String.join(" ", ids));
    request.withObject("/HostConfig").put("NetworkMode", "none");
    Helper helper = new Helper(image, request, 0);
    try {
      CompletableFuture<Void> ready = new CompletableFuture<>();
      var _ =
          helper
              .start(
                  input(script),
                  line -> {
                    if (line.matches("HTTP/1\\.. 200 .*")) {
                      ready.complete(null);
                    }
                  },
                  line -> {})
              .whenComplete((done, error) ->
                  ready.completeExceptionally(
                      new IOException(
                          "image %s cannot reach the engine to end a pause: it needs curl, or Alpine's nc"
                              .formatted(image))));
      long started = clock.nanoTime();
      await(ready, WATCHDOG_START, () -> started);
      return helper;
    } catch (IOException | RuntimeException e) {
      helper.close();
      throw e;
    }
  }

  /**
   * Waits for an engine that restarts, because its containers may outlive it.
   *
   * @return false if the daemon stops first
   */
  private boolean resume(List<String> ids) {
    boolean interrupted = false;
    try {
      for (String id : ids) {
        for (interrupted |= Thread.interrupted();
            !tryResume(id);
            interrupted |= Thread.interrupted()) {
          if (api.isClosed()) {
            return false;
          }
          LockSupport.parkNanos(RESUME_RETRY.toNanos());
        }
      }
      return true;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private boolean tryResume(String id) {
    try {
      api.post("/containers/" + EngineApi.escape(id) + "/unpause");
      return true;
    } catch (ApiException e) {
      return !e.isUnanswered() && !mayBePaused(id);
    }
  }

  /** The engine has one status code for a container that runs and for one that it cannot resume. */
  private boolean mayBePaused(String id) {
    try {
      return api.get("/containers/" + EngineApi.escape(id) + "/json")
          .at("/State/Paused")
          .asBoolean();
    } catch (ApiException e) {
      return e.isUnanswered();
    }
  }

  @Override
  public synchronized void removeLeftovers() {
    for (JsonNode container :
        api.get("/containers/json?all=1&filters=" + EngineNetworkManager.filter("label", LABEL))) {
      String id = container.path("Id").asText();
      JsonNode paused = container.path("Labels").path(LABEL);
      // A task's or an image's label must not make the daemon remove that container.
      if (paused.isTextual()
          && container.path("Names").path(0).asText().startsWith("/" + NAME)
          && !active.contains(id)) {

        if (paused.asText().isEmpty()) {
          remove("/containers/" + id, STOP_SECONDS);
        } else if (resume(List.of(paused.asText().split(" ", -1)))) {
          remove("/containers/" + id, 0);
        }
      }
    }
  }

  private void remove(String path, int stopSeconds) {
    try {
      api.post(path + "/stop?t=" + stopSeconds);
      api.delete(path + "?force=1&v=1");
    } catch (ApiException e) {
      LOG.debug("cannot remove a backup's container until the next backup: {}", Reason.of(e));
    }
  }

  /** A container that is removed when this is closed. */
  private final class Helper implements AutoCloseable {
    private final String id;
    private final String path;
    private final int stopSeconds;
    private volatile boolean closed;

    Helper(String image, ObjectNode request, int stopSeconds) throws IOException {
      // The pull is not recorded, so that the image clean-up leaves the image alone.
      if (api.find("/images/" + DockerImageStore.inPath(image) + "/json").isEmpty()) {
        Optional<PullFailure> failure = pulls.pull(image, "");
        if (failure.isPresent()) {
          throw new IOException(
              "cannot pull image %s: %s".formatted(image, failure.get().reason()));
        }
      }
      this.stopSeconds = stopSeconds;
      synchronized (DockerBackupTools.this) {
        id =
            api.post(
                    "/containers/create?name=" + NAME + Long.toHexString(clock.nanoTime()), request)
                .path("Id")
                .asText();
        active.add(id);
      }
      path = "/containers/" + id;
    }

    /** Completes when the container's output ends. */
    CompletableFuture<Void> start(ByteBuffer input, Consumer<String> out, Consumer<String> err)
        throws IOException {
      EngineConnection output =
          api.stream(
              "POST",
              path + "/attach?stream=1&stdin=1&stdout=1&stderr=1",
              Map.of("Upgrade", "tcp"));
      try {
        api.post(path + "/start");
        output.write(input);
        return CompletableFuture.runAsync(
            () -> readLines(output, out, line -> err.accept(closed ? "" : line)), threads);
      } catch (IOException | RuntimeException e) {
        output.close();
        throw e;
      }
    }

    @Override
    public void close() {
      closed = true; // what a program reports about its own cancellation is misleading
      boolean interrupted = Thread.interrupted();
      remove(path, stopSeconds);
      active.remove(id);
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static void readLines(
      EngineConnection output, Consumer<String> out, Consumer<String> err) {
    ByteArrayOutputStream outLine = new ByteArrayOutputStream();
    ByteArrayOutputStream errLine = new ByteArrayOutputStream();
    try (output) {
      for (Optional<LogFrame> frame = LogFrame.read(output.input(), LogFrame.BYTES_MAX);
          frame.isPresent();
          frame = LogFrame.read(output.input(), LogFrame.BYTES_MAX)) {
        boolean error = frame.get().stream() == LogFrame.Stream.ERR;
        ByteArrayOutputStream line = error ? errLine : outLine;
        for (byte next : frame.get().bytes()) {
          if (next == '\n') {
            (error ? err : out).accept(line.toString(StandardCharsets.UTF_8).strip());
            line.reset();
          } else if (line.size() < LINE_BYTES_MAX) {
            line.write(next);
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
