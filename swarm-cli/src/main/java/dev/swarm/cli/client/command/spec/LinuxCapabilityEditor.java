package dev.swarm.cli.client.command.spec;

import dev.swarm.core.model.spec.ContainerSyntax;
import docker.swarmkit.v1.ContainerSpec;
import java.util.List;
import java.util.NavigableSet;

/**
 * Applies {@code --cap-add} and {@code --cap-drop} to a container spec. Adding a dropped capability
 * cancels the drop, and vice versa.
 */
final class LinuxCapabilityEditor {
  private static final String RESET = "RESET";

  private LinuxCapabilityEditor() {}

  static void edit(ContainerSpec.Builder container, List<String> add, List<String> drop) {
    NavigableSet<String> added = ContainerSyntax.capabilities(container.getCapabilityAddList());
    NavigableSet<String> dropped = ContainerSyntax.capabilities(container.getCapabilityDropList());
    NavigableSet<String> toAdd = wanted(add, added);
    NavigableSet<String> toDrop = wanted(drop, dropped);
    toDrop.removeAll(toAdd);
    move(toDrop, added, dropped);
    move(toAdd, dropped, added);
    ContainerSyntax.setCapabilities(container, added, dropped);
  }

  private static NavigableSet<String> wanted(List<String> names, NavigableSet<String> current) {
    NavigableSet<String> wanted = ContainerSyntax.capabilities(names);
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
