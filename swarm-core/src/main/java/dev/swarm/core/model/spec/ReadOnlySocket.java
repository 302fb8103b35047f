package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The label that gives a task a viewer's socket in place of the Docker socket that it mounts. It is
 * a service label or a container label.
 */
public final class ReadOnlySocket {
  public static final String LABEL = "dev.swarm.socket";
  public static final String VALUE = "read-only";

  /** The container label whose value {@code false} gives a container the engine's own socket. */
  public static final String OPT_OUT_LABEL = "dev.swarm.task-socket";

  /** The plugin that a daemon advertises if it serves the socket. */
  public static final PluginDescription PLUGIN =
      PluginDescription.newBuilder().setType("Mount").setName("read-only-socket").build();

  private static final String DOCKER_SOCKET = "/run/docker.sock";
  private static final Pattern FULL_ACCESS =
      Pattern.compile("/|/run|/run/swarm\\.sock|/run/swarm-api-.*");

  private ReadOnlySocket() {}

  /** Any value counts, so that a misspelled one that was stored unchecked grants no more access. */
  public static boolean isSet(Annotations service, TaskSpec task) {
    return service.containsLabels(LABEL) || task.getContainer().containsLabels(LABEL);
  }

  public static boolean isSet(ServiceSpec spec) {
    return isSet(spec.getAnnotations(), spec.getTask());
  }

  public static boolean optsOut(ContainerSpec container) {
    return container.getLabelsOrDefault(OPT_OUT_LABEL, "").equalsIgnoreCase("false");
  }

  /**
   * Returns the error message if the label is set and the task cannot have it. Only the task's node
   * knows its symbolic links and configured sockets, so it checks the mounts again.
   */
  public static Optional<String> problem(Annotations service, TaskSpec task) {
    if (!isSet(service, task)) {
      return Optional.empty();
    }
    ContainerSpec container = task.getContainer();
    if (!service.getLabelsOrDefault(LABEL, VALUE).equals(VALUE)
        || !container.getLabelsOrDefault(LABEL, VALUE).equals(VALUE)) {
      return Optional.of("invalid label %s: the value must be %s".formatted(LABEL, VALUE));
    }
    if (!task.hasContainer()) {
      return Optional.of(
          "the label %s needs a container, and this service has another runtime".formatted(LABEL));
    }
    if (optsOut(container)) {
      return Optional.of(
          "the label %s conflicts with %s=false: remove one of them"
              .formatted(LABEL, OPT_OUT_LABEL));
    }
    return container.getMountsList().stream()
        .filter(ReadOnlySocket::givesFullAccess)
        .flatMap(mount -> hostPath(mount).stream())
        .findFirst()
        .map(ReadOnlySocket::refusalOfMount);
  }

  /** Whether a mount may lead to an API socket. Only a node knows which sockets it has. */
  public static boolean mountsSocket(ContainerSpec container) {
    return container.getMountsList().stream()
        .flatMap(mount -> hostPath(mount).stream())
        .map(ReadOnlySocket::canonical)
        .anyMatch(path -> path.endsWith(".sock") || FULL_ACCESS.matcher(path).matches());
  }

  /** Returns the host path of a bind mount, or of a volume whose options bind a path. */
  public static Optional<String> hostPath(Mount mount) {
    return Optional.of(
            mount.getType() == Mount.Type.BIND
                ? mount.getSource()
                : mount.getVolumeOptions().getDriverConfig().getOptionsOrDefault("device", ""))
        .filter(path -> path.startsWith("/"));
  }

  public static String refusalOfMount(String path) {
    return ("the label %s conflicts with the mount of %s, which gives access to an unrestricted"
            + " socket: bind-mount only /var/run/docker.sock")
        .formatted(LABEL, path);
  }

  private static boolean givesFullAccess(Mount mount) {
    String path = hostPath(mount).map(ReadOnlySocket::canonical).orElse("");
    return FULL_ACCESS.matcher(path).matches()
        || (path.equals(DOCKER_SOCKET) && mount.getType() != Mount.Type.BIND);
  }

  private static String canonical(String path) {
    Deque<String> names = new ArrayDeque<>();
    for (String name : path.split("/", -1)) {
      switch (name) {
        case "", "." -> {}
        case ".." -> names.pollLast();
        default -> names.add(name);
      }
    }
    return ("/" + String.join("/", names)).replaceFirst("^/var/run(?=/|$)", "/run");
  }
}
