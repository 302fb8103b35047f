package dev.swarm.cli.sim.outcome;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.StringValue;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What one simulated container did. */
public final class Container {
  /** A write to a node-local volume. */
  public record Write(Container by, String volume, Duration at) {}

  public enum End {
    NONE,
    COMPLETED,
    CRASHED,
    STOPPED,
    POWER_LOSS
  }

  private final Task task;
  private final String host;
  private final Duration created;
  private final Duration started;
  private final Map<String, Set<Write>> volumes = new TreeMap<>();
  private final Map<String, Set<Container>> paths = new TreeMap<>();
  private Map<String, String> files = Map.of();
  private Duration healthy = RunHistory.NEVER;
  private Duration ended = RunHistory.NEVER;
  private Duration exited = RunHistory.NEVER;
  private End end = End.NONE;

  Container(Task task, String host, Duration created, Duration started) {
    this.task = task;
    this.host = host;
    this.created = created;
    this.started = started;
  }

  /** Records the contents that the container found in a node-local volume at its start. */
  public void read(String volume, Set<Write> contents) {
    volumes.put(volume, Set.copyOf(contents));
  }

  /** Records the contents of the secrets and configs that the node gave it, by their targets. */
  public void holds(Map<String, String> contents) {
    files = contents;
  }

  Map<String, String> files() {
    return files;
  }

  public void becameHealthy(Duration at) {
    healthy = at;
  }

  /** Records the exit or the stop signal, whichever comes first. */
  public void end(End how, Duration at) {
    if (end == End.NONE) {
      end = how;
      ended = at;
    }
  }

  /** Records the exit, until which a container can write. */
  public void exitedAt(Duration at) {
    exited = at;
  }

  Duration exited() {
    return exited;
  }

  /** Records the containers whose files this one found in a host path that it writes. */
  public void foundInPath(String path, Set<Container> writers) {
    paths.put(path, Set.copyOf(writers));
  }

  Map<String, Set<Container>> paths() {
    return paths;
  }

  End end() {
    return end;
  }

  Task task() {
    return task;
  }

  String host() {
    return host;
  }

  Duration created() {
    return created;
  }

  Duration started() {
    return started;
  }

  Duration healthy() {
    return healthy;
  }

  Duration ended() {
    return ended;
  }

  Map<String, Set<Write>> volumes() {
    return volumes;
  }

  String service() {
    return task.getServiceAnnotations().getName();
  }

  String image() {
    return image(task.getSpec());
  }

  /**
   * Returns the image as the user names it, also after the managers have pinned it to a push. An
   * embedded task's payload counts as a tag of {@code app}.
   */
  public static String image(TaskSpec spec) {
    if (spec.hasGeneric()) {
      return "app:" + payload(spec);
    }
    String image = spec.getContainer().getImage();
    return image.contains("@")
        ? image.substring(image.indexOf('/') + 1, image.indexOf('@'))
        : image;
  }

  public static String payload(TaskSpec spec) {
    try {
      return spec.getGeneric().getPayload().unpack(StringValue.class).getValue();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  boolean isJob() {
    return task.hasJobIteration();
  }

  boolean runsAt(Duration time) {
    return started.compareTo(time) <= 0 && ended.compareTo(time) > 0;
  }

  boolean ended(End how, Duration from, Duration until) {
    return end == how && ended.compareTo(from) >= 0 && ended.compareTo(until) <= 0;
  }

  @Override
  public String toString() {
    return "%s.%d (task %s, %s) on %s"
        .formatted(service(), task.getSlot(), task.getId(), image(), host);
  }
}
