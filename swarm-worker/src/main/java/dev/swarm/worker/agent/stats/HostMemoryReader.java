package dev.swarm.worker.agent.stats;

import dev.swarm.v1.HostMemory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a Linux host's memory. If the host is a container, or a cgroup above this process has a
 * limit, that limit applies too. A limit on this process's own cgroup does not limit the tasks.
 */
public final class HostMemoryReader {
  public static final HostMemoryReader LOCAL = new HostMemoryReader(Path.of("/"));

  private static final long KIB = 1024;

  /** A name and a number. ZFS puts the number's type between them. */
  private static final Pattern COUNTER = Pattern.compile("(\\w+):?(?: +4)? +(\\d{1,18})(?: kB)?");

  /** Has no match in "max", or in the 19 digits with which cgroup v1 says the same. */
  private static final Pattern BYTES = Pattern.compile("\\d{1,18}");

  private static final List<Hierarchy> HIERARCHIES =
      List.of(
          new Hierarchy(
              "sys/fs/cgroup",
              Pattern.compile("0::/(.*)"),
              "memory.max",
              "memory.current",
              List.of("active_file", "inactive_file", "slab_reclaimable")),
          new Hierarchy(
              "sys/fs/cgroup/memory",
              Pattern.compile("\\d+:memory:/(.*)"),
              "memory.limit_in_bytes",
              "memory.usage_in_bytes",
              List.of("total_active_file", "total_inactive_file")));

  private final Path root;

  /**
   * The files of one cgroup version.
   *
   * @param membership matches this process's line in /proc/self/cgroup
   * @param caches the counters in memory.stat of what the kernel can reclaim
   */
  private record Hierarchy(
      String mount, Pattern membership, String limit, String usage, List<String> caches) {}

  HostMemoryReader(Path root) {
    this.root = root;
  }

  /** Returns empty on other systems than Linux. */
  public Optional<HostMemory> read() {
    Map<String, Long> kibibytes = counters(root.resolve("proc/meminfo"));
    if (!kibibytes.containsKey("MemAvailable")) {
      return Optional.empty();
    }
    long total = KIB * kibibytes.getOrDefault("MemTotal", 0L);
    long available = KIB * kibibytes.getOrDefault("MemAvailable", 0L) + reclaimableZfsCache();
    for (Hierarchy hierarchy : HIERARCHIES) {
      for (Path group : enclosingGroups(hierarchy)) {
        Optional<Long> limit = bytes(group.resolve(hierarchy.limit()));
        if (limit.isPresent()) {
          total = Math.min(total, limit.get());
          available = Math.min(available, limit.get() - used(hierarchy, group));
        }
      }
    }
    return Optional.of(
        HostMemory.newBuilder()
            .setTotalBytes(total)
            .setAvailableBytes(Math.clamp(available, 0, total))
            .build());
  }

  /** ZFS fills the free memory with its own cache, which the kernel counts as used. */
  private long reclaimableZfsCache() {
    Map<String, Long> cache = counters(root.resolve("proc/spl/kstat/zfs/arcstats"));
    return Math.max(0, cache.getOrDefault("size", 0L) - cache.getOrDefault("c_min", 0L));
  }

  /** Includes the mount's root, which in a container is the container's own cgroup. */
  private List<Path> enclosingGroups(Hierarchy hierarchy) {
    Path mount = root.resolve(hierarchy.mount());
    List<Path> groups = new ArrayList<>(List.of(mount));
    for (String line : lines(root.resolve("proc/self/cgroup"))) {
      Matcher own = hierarchy.membership().matcher(line);
      if (own.matches()) {
        Path names = Path.of(own.group(1));
        for (int depth = 1; depth < names.getNameCount(); depth++) {
          groups.add(mount.resolve(names.subpath(0, depth)));
        }
      }
    }
    return groups;
  }

  private static long used(Hierarchy hierarchy, Path group) {
    Map<String, Long> stat = counters(group.resolve("memory.stat"));
    long cached = hierarchy.caches().stream().mapToLong(name -> stat.getOrDefault(name, 0L)).sum();
    return bytes(group.resolve(hierarchy.usage())).orElse(0L) - cached;
  }

  private static Optional<Long> bytes(Path file) {
    return lines(file).stream().filter(BYTES.asMatchPredicate()).findFirst().map(Long::valueOf);
  }

  private static Map<String, Long> counters(Path file) {
    Map<String, Long> counters = new HashMap<>();
    for (String line : lines(file)) {
      Matcher counter = COUNTER.matcher(line);
      if (counter.matches()) {
        counters.put(counter.group(1), Long.valueOf(counter.group(2)));
      }
    }
    return counters;
  }

  private static List<String> lines(Path file) {
    try {
      return Files.readAllLines(file, StandardCharsets.US_ASCII);
    } catch (IOException absent) {
      return List.of();
    }
  }
}
