package dev.swarm.cli.client.command.spec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.NavigableSet;

/**
 * Applies {@code --cap-add} and {@code --cap-drop} to a container spec. Adding a dropped capability
 * cancels the drop, and vice versa.
 */
final class LinuxCapabilityEditor {
  private static final String RESET = "RESET";

  private LinuxCapabilityEditor() {}

  static void edit(ObjectNode container, List<String> add, List<String> drop) {
    NavigableSet<String> added =
        FlagValueParsers.capabilities(JsonFieldEditor.strings(container, "CapabilityAdd"));
    NavigableSet<String> dropped =
        FlagValueParsers.capabilities(JsonFieldEditor.strings(container, "CapabilityDrop"));
    NavigableSet<String> toAdd = wanted(add, added);
    NavigableSet<String> toDrop = wanted(drop, dropped);
    toDrop.removeAll(toAdd);
    move(toDrop, added, dropped);
    move(toAdd, dropped, added);
    JsonFieldEditor.setStrings(container, "CapabilityAdd", ServiceSpecBuilder.allOr(added));
    JsonFieldEditor.setStrings(container, "CapabilityDrop", ServiceSpecBuilder.allOr(dropped));
  }

  private static NavigableSet<String> wanted(List<String> names, NavigableSet<String> current) {
    NavigableSet<String> wanted = FlagValueParsers.capabilities(names);
    if (wanted.remove(RESET)) {
      current.clear();
    }
    return wanted;
  }

  private static void move(
      NavigableSet<String> names, NavigableSet<String> from, NavigableSet<String> to) {
    for (String name : names) {
      if (!from.remove(name)) {
        to.add(name);
      }
    }
  }
}
