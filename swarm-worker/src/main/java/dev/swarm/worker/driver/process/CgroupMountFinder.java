package dev.swarm.worker.driver.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds this host's cgroup v2 and v1 mount points. Version 2 is preferred because one write kills a
 * whole cgroup. Version 1 can only freeze a cgroup, if it has a freezer, and kill each member.
 */
final class CgroupMountFinder {
  // The cgroup v1 controllers, in order of preference.
  private static final List<String> CONTROLLERS = List.of("freezer", "pids", "cpu", "devices");

  private CgroupMountFinder() {}

  /**
   * Returns the directories in which to try creating cgroups, best first. Root uses the top of each
   * hierarchy; other users use this process's own cgroup, which may be delegated to them.
   */
  static List<Path> hierarchies(boolean root) {
    try {
      return hierarchies(
          read("/proc/self/mountinfo"), root ? List.of() : read("/proc/self/cgroup"));
    } catch (IOException e) {
      return List.of();
    }
  }

  private static List<String> read(String file) throws IOException {
    return Files.readAllLines(Path.of(file), StandardCharsets.ISO_8859_1);
  }

  /**
   * Returns cgroup directories, given the lines of {@code /proc/self/mountinfo} ({@code mounts})
   * and {@code /proc/self/cgroup} ({@code own}). An empty {@code own} selects each hierarchy's top.
   */
  static List<Path> hierarchies(List<String> mounts, List<String> own) {
    List<Path> found = new ArrayList<>();
    for (String mount : mounts) {
      cgroupDirectory(mount, "cgroup2", "", own).ifPresent(found::add);
    }
    for (String controller : CONTROLLERS) {
      for (String mount : mounts) {
        cgroupDirectory(mount, "cgroup", controller, own).ifPresent(found::add);
      }
    }
    return found.stream().distinct().toList();
  }

  private static Optional<Path> cgroupDirectory(
      String mount, String type, String controller, List<String> own) {
    String[] halves = mount.split(" - ", 2);
    String[] left = halves[0].split(" ", -1);
    String[] right = halves.length < 2 ? new String[0] : halves[1].split(" ", -1);
    if (left.length < 5 || right.length < 3 || !right[0].equals(type)) {
      return Optional.empty();
    }
    if (!controller.isEmpty() && !List.of(right[2].split(",", -1)).contains(controller)) {
      return Optional.empty();
    }
    Path point = Path.of(left[4].replace("\\040", " "));
    return own.isEmpty()
        ? Optional.of(point)
        : below(own, controller).map(group -> point.resolve(relative(left[3], group)));
  }

  /** Finds the cgroup path in {@code id:controllers:path} lines. Version 2 lists no controllers. */
  private static Optional<String> below(List<String> own, String controller) {
    return own.stream()
        .map(line -> line.split(":", 3))
        .filter(fields -> fields.length == 3)
        .filter(fields -> List.of(fields[1].split(",", -1)).contains(controller))
        .map(fields -> fields[2])
        .findFirst();
  }

  /** Returns a cgroup path relative to {@code shown}, the subtree that a cgroup mount exposes. */
  private static String relative(String shown, String group) {
    String rest =
        !shown.equals("/") && group.startsWith(shown) ? group.substring(shown.length()) : group;
    return rest.replaceFirst("^/+", "");
  }
}
