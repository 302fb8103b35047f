package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import java.util.Map;

/**
 * Converts between a service's short name, which is its key in a Compose file, and its full name in
 * the swarm. The full name is {@code STACK_SHORT}, or is {@linkplain NameSyntax derived} from that.
 */
public final class ServiceNames {
  /** On a service whose full name is derived; has its short name. */
  public static final String LABEL = "swarm.compose.service";

  private ServiceNames() {}

  public static String fullName(String stack, String shortName) {
    return NameSyntax.DNS_LABEL.derive(prefixed(stack, shortName));
  }

  /** Whether {@code fullName} is the name that a deploy gives to a stack's service. */
  public static boolean matches(String fullName, String stack, String shortName) {
    return fullName.equals(fullName(stack, shortName));
  }

  /** Returns a service's name in its Compose file, or its full name if it has no such name. */
  public static String shortName(Annotations service) {
    return shortName(service.getName(), service.getLabelsMap());
  }

  /** Like {@link #shortName(Annotations)}. Ignores a label that does not fit the full name. */
  public static String shortName(String fullName, Map<String, String> labels) {
    String stack = labels.getOrDefault(StackLabel.KEY, "");
    String recorded = labels.get(LABEL);
    if (recorded != null && matches(fullName, stack, recorded)) {
      return recorded;
    }
    return withoutPrefix(stack, fullName);
  }

  /** Returns the labels from which {@link #shortName} reads a service's short name. */
  public static Map<String, String> labels(String stack, String shortName) {
    return NameSyntax.DNS_LABEL.accepts(prefixed(stack, shortName))
        ? Map.of()
        : Map.of(LABEL, shortName);
  }

  /** Returns a service's name as its user would write it, with the prefix but not derived. */
  public static String displayName(String fullName, Map<String, String> labels) {
    String stack = labels.getOrDefault(StackLabel.KEY, "");
    String shortName = shortName(fullName, labels);
    return matches(fullName, stack, shortName) ? prefixed(stack, shortName) : fullName;
  }

  /** Joins a stack's name and a name in that stack, as Docker does. The result may be invalid. */
  public static String prefixed(String stack, String name) {
    return stack + "_" + name;
  }

  /** Removes a stack's prefix from a name, if the name has it. */
  public static String withoutPrefix(String stack, String name) {
    String prefix = prefixed(stack, "");
    return name.startsWith(prefix) ? name.substring(prefix.length()) : name;
  }
}
