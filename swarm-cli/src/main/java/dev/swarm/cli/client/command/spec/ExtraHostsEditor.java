package dev.swarm.cli.client.command.spec;

import java.util.ArrayList;
import java.util.List;

/**
 * Removes names from a container's extra {@code /etc/hosts} entries, {@code "ip name [alias…]"}.
 */
final class ExtraHostsEditor {
  private ExtraHostsEditor() {}

  /**
   * Removes host names and returns the entries that still have a name.
   *
   * @param removed {@code name} to remove it from every entry, or {@code name:ip} for one address
   */
  static List<String> without(List<String> lines, List<String> removed) {
    List<String> kept = new ArrayList<>();
    for (String line : lines) {
      List<String> words = new ArrayList<>(List.of(line.strip().split("\\s+")));
      String ip = words.removeFirst();
      removed.forEach(entry -> remove(words, ip, entry));
      if (!words.isEmpty()) {
        kept.add(ip + " " + String.join(" ", words));
      }
    }
    return kept;
  }

  private static void remove(List<String> names, String ip, String entry) {
    int colon = entry.indexOf(':');
    String name = colon < 0 ? entry : entry.substring(0, colon);
    String onlyIp = colon < 0 ? "" : entry.substring(colon + 1);
    if (onlyIp.isEmpty() || onlyIp.equals(ip)) {
      names.removeIf(name::equals);
    }
  }
}
