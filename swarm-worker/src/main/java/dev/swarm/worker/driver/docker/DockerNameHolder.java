package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.v1.HeldNames;
import dev.swarm.worker.engine.support.NameHolder;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds each name with a container that cannot start. Such a container lacks Docker Compose's
 * labels, so that program neither replaces nor removes it.
 *
 * <p>The engine's error for a name in use has only an ID. Each project therefore also gets a
 * container that Docker Compose takes for an orphan, and whose name it prints.
 */
final class DockerNameHolder implements NameHolder, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DockerNameHolder.class);

  /** Has the project's name. */
  static final String LABEL = "dev.swarm.held-name";

  private static final String IMAGE = "use-swarm-compose";
  private static final String SIGN_SUFFIX = "-runs-in-a-swarm--use-swarm-compose-instead";
  private static final int EMPTY_TAR_BYTES = 1024;
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{1,254}");
  private static final String EVENTS =
      "{\"type\":[\"container\"],\"event\":[\"destroy\",\"rename\"]}";

  private final EngineApi api;
  private final Executor threads;
  private final EngineEventReader events;
  private final AtomicBoolean watches = new AtomicBoolean();
  private final ReentrantLock lock = new ReentrantLock(true);

  /** The project of each name. */
  private volatile Map<String, String> wanted = Map.of();

  /** Whether names that are no longer wanted wait for their project's tasks to end. */
  private volatile boolean lingers;

  /** {@code threads} must provide a thread for each task. */
  DockerNameHolder(EngineApi api, Executor threads) {
    this.api = api;
    this.threads = threads;
    events = new EngineEventReader(api, EVENTS, this::restore, () -> {}, this::changed);
  }

  @Override
  public void resume() {
    want(holders(api));
  }

  @Override
  public void hold(HeldNames names) {
    Map<String, String> next = new TreeMap<>(names.getProjectsMap());
    names.getProjectsMap().values().forEach(project -> next.put(project + SIGN_SUFFIX, project));
    next.keySet().removeIf(NAME.asMatchPredicate().negate());
    want(next);
    apply(true);
  }

  @Override
  public boolean holds(String project) {
    return holders(api).containsValue(project);
  }

  private void want(Map<String, String> names) {
    wanted = names;
    if (!names.isEmpty()) {
      watch();
    }
  }

  private void watch() {
    if (!watches.getAndSet(true)) {
      events.start(threads);
    }
  }

  private void changed(JsonNode event) {
    JsonNode container = event.at("/Actor/Attributes");
    if (lingers
        || wanted.containsKey(container.path("name").asText())
        || wanted.containsKey(container.path("oldName").asText().replaceFirst("^/", ""))) {
      restore();
    }
  }

  private void restore() {
    try {
      apply(lingers);
    } catch (ApiException e) {
      LOG.warn(
          "cannot keep Docker Compose from starting this node's projects; retrying: {}",
          Reason.of(e));
    }
  }

  /** A daemon that shares its engine with another must not release names after each event. */
  private void apply(boolean releases) {
    lock.lock();
    try {
      Map<String, String> names = wanted;
      Map<String, String> present = holders(api);
      // The names that block come before the sign, because a script may be about to use them.
      names.keySet().stream()
          .filter(name -> !present.containsKey(name))
          .sorted(Comparator.comparing(name -> name.endsWith(SIGN_SUFFIX)))
          .forEach(name -> take(name, names.getOrDefault(name, "")));
      if (releases) {
        present.keySet().removeAll(names.keySet());
        release(present, names);
      }
    } finally {
      lock.unlock();
    }
  }

  /** A database that is still shutting down must not meet a second one. */
  private void release(Map<String, String> obsolete, Map<String, String> kept) {
    // Set first, because the last task may end during the check.
    lingers = !obsolete.isEmpty();
    Set<String> ending = new HashSet<>(obsolete.values());
    ending.removeIf(project -> kept.containsValue(project) || !runsTasks(project));
    obsolete.forEach((name, project) -> {
      if (!ending.contains(project)) {
        remove(api, name);
      }
    });
    lingers = !ending.isEmpty();
    if (lingers) {
      watch();
    }
    if (!obsolete.isEmpty() && kept.isEmpty() && !lingers) {
      removeImage(api);
    }
  }

  private boolean runsTasks(String project) {
    return !api.get(
            "/containers/json?filters="
                + EngineNetworkManager.filter("label", StackLabel.KEY + "=" + project))
        .isEmpty();
  }

  private void take(String name, String project) {
    try {
      create(name, project);
    } catch (ApiException e) {
      if (e.status() != 404) {
        throw e;
      }
      api.post("/images/create?fromSrc=-&repo=" + IMAGE, new byte[EMPTY_TAR_BYTES]);
      create(name, project);
    }
  }

  private void create(String name, String project) {
    ObjectNode request = EngineApi.JSON.createObjectNode().put("Image", IMAGE);
    // 'docker ps' and the error of 'docker start' show the command.
    request
        .putArray("Entrypoint")
        .add("use 'swarm compose': project %s runs in a swarm".formatted(project));
    request.putObject("HostConfig").put("NetworkMode", "none");
    ObjectNode labels = request.putObject("Labels").put(LABEL, project);
    if (name.endsWith(SIGN_SUFFIX)) {
      labels
          .put("com.docker.compose.project", project)
          .put("com.docker.compose.service", IMAGE)
          .put("com.docker.compose.container-number", "1")
          .put("com.docker.compose.oneoff", "False")
          .put("com.docker.compose.config-hash", IMAGE);
    }
    try {
      api.post("/containers/create?name=" + name, request);
    } catch (ApiException e) {
      // During an adoption, Docker Compose's container has the name. Podman answers with 500.
      if (e.status() != 409 && !e.text().contains("already in use")) {
        throw e;
      }
    }
  }

  /** Returns the project of each held name. */
  private static Map<String, String> holders(EngineApi api) {
    Map<String, String> held = new TreeMap<>();
    for (JsonNode container :
        api.get("/containers/json?all=1&filters=" + EngineNetworkManager.filter("label", LABEL))) {
      if (isHolder(container)) {
        held.put(
            container.at("/Names/0").asText().replaceFirst("^/", ""),
            container.path("Labels").path(LABEL).asText());
      }
    }
    return held;
  }

  /** A task's or an image's label must not make the daemon remove that container. */
  static boolean isHolder(JsonNode listed) {
    return listed.path("Labels").has(LABEL)
        && !listed.path("Labels").has(DockerVolumeStore.TASK_LABEL)
        && listed.path("Command").asText().contains("use 'swarm compose'");
  }

  /** Releases all names in an engine that no daemon uses. */
  static void releaseAll(EngineApi api) {
    Set<String> names = holders(api).keySet();
    names.forEach(name -> remove(api, name));
    if (!names.isEmpty()) {
      removeImage(api);
    }
  }

  private static void remove(EngineApi api, String name) {
    try {
      api.delete("/containers/" + EngineApi.escape(name));
    } catch (ApiException e) {
      if (e.status() != 404) {
        throw e;
      }
    }
  }

  private static void removeImage(EngineApi api) {
    try {
      api.delete("/images/" + IMAGE);
    } catch (ApiException e) {
      LOG.debug("cannot remove the empty image {}: {}", IMAGE, Reason.of(e));
    }
  }

  @Override
  public void close() {
    events.close();
  }
}
