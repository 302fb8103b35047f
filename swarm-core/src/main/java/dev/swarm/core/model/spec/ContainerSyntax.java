package dev.swarm.core.model.spec;

import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.net.Subnet;
import docker.swarmkit.v1.ContainerSpec;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Parses values of a container spec that flags and Compose files write alike. */
public final class ContainerSyntax {
  private ContainerSyntax() {}

  /** Returns an IP address without surrounding white space. */
  public static String ip(String text) {
    if (Subnet.address(text.strip()).isEmpty()) {
      throw new InvalidValueException("an IP address", text);
    }
    return text.strip();
  }

  /**
   * Returns the distinct, sorted capability names in canonical form, such as {@code CAP_NET_ADMIN}.
   */
  public static NavigableSet<String> capabilities(Collection<String> names) {
    NavigableSet<String> capabilities = new TreeSet<>();
    for (String name : names) {
      String upper = name.strip().toUpperCase(Locale.ROOT);
      boolean whole = upper.equals("ALL") || upper.equals("RESET") || upper.startsWith("CAP_");
      capabilities.add(whole ? upper : "CAP_" + upper);
    }
    return capabilities;
  }

  /** Sets both lists of capabilities. A capability that is in both is added. */
  public static void setCapabilities(
      ContainerSpec.Builder container, NavigableSet<String> added, NavigableSet<String> dropped) {
    List<String> onlyDropped = dropped.stream().filter(name -> !added.contains(name)).toList();
    container
        .clearCapabilityAdd()
        .addAllCapabilityAdd(allOr(added))
        .clearCapabilityDrop()
        .addAllCapabilityDrop(allOr(onlyDropped));
  }

  private static Collection<String> allOr(Collection<String> capabilities) {
    return capabilities.contains("ALL") ? List.of("ALL") : capabilities;
  }
}
