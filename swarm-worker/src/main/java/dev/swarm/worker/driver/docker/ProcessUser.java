package dev.swarm.worker.driver.docker;

import dev.swarm.core.base.io.Reason;
import dev.swarm.worker.engine.EngineException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The user of a container's process, in numbers, because another image lacks the names.
 *
 * @param user {@code UID:GID}
 * @param groups the supplementary groups
 */
record ProcessUser(String user, List<String> groups) {

  /** Returns the user of the main process, which may have dropped the configured user's rights. */
  static ProcessUser of(InspectedContainer container) {
    ContainerProcess process = container.process().orElse(null);
    if (process == null) {
      return configured(container.inspected().at("/Config/User").asText());
    }
    try {
      return parse(
          lines(process.procFile("status")),
          lines(process.procFile("uid_map")),
          lines(process.procFile("gid_map")));
    } catch (IOException e) {
      throw unknown(Reason.of(e));
    }
  }

  /** A process can give itself a name that is not UTF-8. */
  private static List<String> lines(Path file) throws IOException {
    return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
  }

  /** For a daemon that cannot see the container's processes. */
  static ProcessUser configured(String user) {
    if (user.isEmpty() || user.equals("root")) {
      return new ProcessUser("0:0", List.of());
    }
    if (!user.matches("\\d+:\\d+")) {
      throw unknown("the node's daemon cannot see the container's process");
    }
    return new ProcessUser(user, List.of());
  }

  /** Reads the lines of three files in {@code /proc/PID}. */
  static ProcessUser parse(List<String> status, List<String> userMap, List<String> groupMap) {
    // The second ID is the effective one.
    String user = inContainer(field(status, "Uid:").get(1), userMap);
    String group = inContainer(field(status, "Gid:").get(1), groupMap);
    return new ProcessUser(
        user + ":" + group,
        field(status, "Groups:").stream().map(id -> inContainer(id, groupMap)).toList());
  }

  private static List<String> field(List<String> status, String name) {
    for (String line : status.reversed()) {
      if (line.startsWith(name)) {
        return words(line.substring(name.length()));
      }
    }
    throw unknown("the process has no status field " + name);
  }

  /** Translates a host's ID, which differs if the engine uses user namespaces. */
  private static String inContainer(String hostId, List<String> map) {
    for (String line : map) {
      List<Long> range = words(line).stream().map(Long::parseLong).toList();
      long offset = Long.parseLong(hostId) - range.get(1);
      if (offset >= 0 && offset < range.get(2)) {
        return Long.toString(range.getFirst() + offset);
      }
    }
    throw unknown("the container has no ID for " + hostId);
  }

  private static List<String> words(String text) {
    return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+"));
  }

  private static EngineException unknown(String why) {
    return new EngineException(
        "cannot determine the task's user: " + why + "; specify a user, as with --user UID:GID");
  }
}
