package dev.swarm.core.model.spec;

import dev.swarm.core.api.Privilege;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.TaskSpec;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A container setting that SwarmKit's task spec lacks. Each is stored as a service label, because
 * Docker clients drop unknown fields when they update a service.
 */
public enum ContainerOption {
  SHM_SIZE("shm-size", ";"),
  DEVICES("devices", ","),
  GPUS("gpus", ";"),
  SECURITY_OPT("security-opt", ";"),
  PRIVILEGED("privileged", ";"),
  /** {@link #SHAREABLE} or {@link #HOST}. */
  IPC("ipc", ";"),
  /** Only {@link #HOST}. */
  PID("pid", ";");

  /** Lets sidecars join the container's IPC namespace. */
  public static final String SHAREABLE = "shareable";

  /** Runs the container in its node's namespace. */
  public static final String HOST = "host";

  private static final int ENTRIES_MAX = 64;
  private static final Pattern SIZE = Pattern.compile("(\\d{1,15})([kmg]?)b?");
  private static final long SHM_BYTES_MAX = 1L << 50;

  private final String label;
  private final String separator;

  ContainerOption(String name, String separator) {
    this.label = "dev.swarm." + name;
    this.separator = separator;
  }

  public String label() {
    return label;
  }

  /**
   * Returns the label that, while it has the same value as {@link #label}, applies the option only
   * to tasks that are created for another reason.
   */
  public String deferredLabel() {
    return label + ".deferred";
  }

  /** Splits a label value into its entries. */
  public List<String> split(String value) {
    return value.isEmpty()
        ? List.of()
        : Stream.of(value.split(separator, -1)).map(String::strip).toList();
  }

  /** Returns the label value for {@code entries}. */
  public String join(List<String> entries) {
    return String.join(separator, entries);
  }

  /** Returns the entries that a service's labels set. A malformed label counts as absent. */
  public List<String> in(Map<String, String> labels) {
    String value = labels.getOrDefault(label, "");
    return problem(value).isPresent() || (this == PRIVILEGED && value.equals("false"))
        ? List.of()
        : split(value);
  }

  /** Returns the error message if {@code value} is not a valid label value. */
  public Optional<String> problem(String value) {
    try {
      List<String> entries = split(value);
      int max = this == DEVICES || this == GPUS || this == SECURITY_OPT ? ENTRIES_MAX : 1;
      if (entries.size() > max) {
        throw new IllegalArgumentException("too many entries, the limit is " + max);
      }
      entries.forEach(this::privilegesOf);
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of("invalid label %s: %s".formatted(label, e.getMessage()));
    }
  }

  /**
   * Returns the privileges that a node must allow for one entry.
   *
   * @throws IllegalArgumentException if the entry is malformed
   */
  public Set<Privilege> privilegesOf(String entry) {
    return switch (this) {
      case SHM_SIZE -> {
        bytes(entry);
        yield Set.of();
      }
      case DEVICES -> {
        DeviceMapping.parse(entry);
        yield Set.of(Privilege.DEVICES);
      }
      case GPUS ->
          GpuRequest.parse(entry).canNameOtherDevices()
              ? Set.of(Privilege.GPUS, Privilege.DEVICES)
              : Set.of(Privilege.GPUS);
      case SECURITY_OPT ->
          SecurityOption.parse(entry).equals(SecurityOption.NO_NEW_PRIVILEGES)
              ? Set.of()
              : Set.of(Privilege.SECURITY_OPT);
      case PRIVILEGED ->
          switch (entry) {
            case "true" -> Set.of(Privilege.PRIVILEGED);
            case "false" -> Set.of();
            default -> throw new IllegalArgumentException("the value must be true or false");
          };
      case IPC ->
          switch (entry) {
            case HOST -> Set.of(Privilege.PRIVILEGED);
            case SHAREABLE -> Set.of();
            default -> throw new IllegalArgumentException("the value must be shareable or host");
          };
      case PID -> {
        if (!entry.equals(HOST)) {
          throw new IllegalArgumentException("the value must be host");
        }
        yield Set.of(Privilege.PRIVILEGED);
      }
    };
  }

  /** Whether a task may be less confined without an entry, which need not be valid. */
  public boolean mayRestrict(String entry) {
    return this == SECURITY_OPT && SecurityOption.mayRestrict(entry);
  }

  /** Returns the privileges that a node must allow to run a task of a service with these labels. */
  public static Set<Privilege> privilegesIn(Map<String, String> labels) {
    Set<Privilege> needed = EnumSet.noneOf(Privilege.class);
    for (ContainerOption option : values()) {
      option.in(labels).forEach(entry -> needed.addAll(option.privilegesOf(entry)));
    }
    return needed;
  }

  /** Returns the privileges that a node must allow for a task's container and its hooks. */
  public static Set<Privilege> privilegesIn(Annotations service, TaskSpec task) {
    Set<Privilege> needed = EnumSet.noneOf(Privilege.class);
    needed.addAll(privilegesIn(service.getLabelsMap()));
    if (LifecycleHooks.anyPrivileged(task.getContainer())) {
      needed.add(Privilege.PRIVILEGED);
    }
    return needed;
  }

  /**
   * Returns the plugin that an engine advertises if it applies {@link #HOST}. A constant would make
   * every client that reads a Compose file load protobuf.
   */
  public static PluginDescription hostPlugin() {
    return PluginDescription.newBuilder().setType("Container").setName("host-namespaces").build();
  }

  /** Returns the plugins that a node needs, besides the privileges, to apply these labels. */
  public static List<PluginDescription> pluginsIn(Map<String, String> labels) {
    return IPC.in(labels).contains(HOST) || PID.in(labels).contains(HOST)
        ? List.of(hostPlugin())
        : List.of();
  }

  /** Returns the option labels that must be equal for a task to count as up to date. */
  public static Map<String, String> replacingTasks(Map<String, String> labels) {
    Map<String, String> found = new TreeMap<>();
    for (ContainerOption option : values()) {
      List<String> entries = option.in(labels);
      if (!entries.isEmpty() && !option.isDeferred(labels)) {
        found.put(option.label, option.join(entries));
      }
    }
    if (labels.containsKey(ReadOnlySocket.LABEL)) {
      found.put(ReadOnlySocket.LABEL, ReadOnlySocket.VALUE);
    }
    return found;
  }

  /** Privileges are never deferred, so that revoking one always replaces the tasks. */
  private boolean isDeferred(Map<String, String> labels) {
    return labels.getOrDefault(label, "").equals(labels.get(deferredLabel()))
        && in(labels).stream().allMatch(entry -> privilegesOf(entry).isEmpty());
  }

  /** Returns the size of {@code /dev/shm} that the labels set, or 0 for the engine's default. */
  public static long shmBytesIn(Map<String, String> labels) {
    return SHM_SIZE.in(labels).stream().mapToLong(ContainerOption::bytes).sum();
  }

  /** Returns the value of the {@link #SHM_SIZE} label, such as {@code 256m}; empty for 0. */
  public static String sizeText(long bytes) {
    int power = Math.min(3, Long.numberOfTrailingZeros(bytes) / 10);
    return bytes == 0 ? "" : (bytes >> (10 * power)) + List.of("", "k", "m", "g").get(power);
  }

  private static long bytes(String text) {
    Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
    if (size.matches()) {
      int shift = size.group(2).isEmpty() ? 0 : 10 * ("kmg".indexOf(size.group(2)) + 1);
      long count = Long.parseLong(size.group(1));
      if (count > 0 && count <= SHM_BYTES_MAX >> shift) {
        return count << shift;
      }
    }
    throw new IllegalArgumentException(
        "the size must be a whole number such as 256m or 1g, above 0 and at most 1 PiB");
  }
}
