package dev.swarm.core.model.spec;

import dev.swarm.core.base.text.Glob;
import docker.swarmkit.v1.Annotations;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A service's rules about the other services on its nodes: {@code --conflicts} and {@code --with}.
 * A rule names a service by its full name or, within one stack, without the stack's prefix.
 *
 * @param stack the stack of the service that has the rules; empty if it is in none
 * @param conflicts name patterns, with {@code *} and {@code ?}, of the services to stay away from
 * @param with the names of the services that must have a task on the same node
 */
public record PlacementRules(String stack, List<String> conflicts, List<String> with) {
  /** The service label with the comma-separated patterns of {@code --conflicts}. */
  public static final String CONFLICTS_LABEL = "dev.swarm.conflicts";

  /** The service label with the comma-separated service names of {@code --with}. */
  public static final String WITH_LABEL = "dev.swarm.with";

  public static final PlacementRules NONE = new PlacementRules("", List.of(), List.of());

  private static final int ENTRIES_MAX = 32;
  private static final Pattern GLOB = Pattern.compile("[\\w.*?-]{1,63}");
  private static final Pattern NAME = Pattern.compile("[\\w.-]{1,63}");

  /** Reads the rules from a service's labels. A malformed label counts as absent. */
  public static PlacementRules of(Annotations service) {
    List<String> conflicts = entries(service, CONFLICTS_LABEL).orElse(List.of());
    List<String> with = entries(service, WITH_LABEL).orElse(List.of());
    return conflicts.isEmpty() && with.isEmpty()
        ? NONE
        : new PlacementRules(stackOf(service), conflicts, with);
  }

  /**
   * Returns the error message if a label of the service is malformed.
   *
   * @param label {@link #CONFLICTS_LABEL} or {@link #WITH_LABEL}
   */
  public static Optional<String> problem(Annotations service, String label) {
    if (entries(service, label).isPresent()) {
      return Optional.empty();
    }
    String message =
        label.equals(WITH_LABEL)
            ? "--with (the label %s) must list up to %d service names, separated by commas"
            : "--conflicts (the label %s) must list up to %d service names, separated by commas;"
                + " the only wildcards are * and ?";
    return Optional.of(message.formatted(label, ENTRIES_MAX));
  }

  private static Optional<List<String>> entries(Annotations service, String label) {
    String text = service.getLabelsOrDefault(label, "");
    if (text.isEmpty()) {
      return Optional.of(List.of());
    }
    List<String> entries = Stream.of(text.split(",", -1)).map(String::strip).distinct().toList();
    Pattern form = label.equals(WITH_LABEL) ? NAME : GLOB;
    return entries.size() <= ENTRIES_MAX && entries.stream().allMatch(form.asMatchPredicate())
        ? Optional.of(entries)
        : Optional.empty();
  }

  /** Returns the name of the service's stack; empty if it is in none. */
  public static String stackOf(Annotations service) {
    return StackLabel.of(service);
  }

  public boolean isEmpty() {
    return conflicts.isEmpty() && with.isEmpty();
  }

  /** Returns the first {@code --conflicts} pattern that matches {@code service}. */
  public Optional<String> patternMatching(Annotations service) {
    String name = service.getName();
    boolean sibling = !stack.isEmpty() && stack.equals(stackOf(service));
    for (String glob : conflicts) {
      if (Glob.matches(glob, name)
          || (sibling && Glob.matches(glob, ServiceNames.shortName(service)))) {
        return Optional.of(glob);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the full name of the service that an entry of {@link #with} refers to. A service of the
   * same stack takes precedence.
   *
   * @param exists whether a service with a given full name exists
   */
  public String resolve(String entry, Predicate<String> exists) {
    if (stack.isEmpty()) {
      return entry;
    }
    String inStack = ServiceNames.fullName(stack, entry);
    return exists.test(inStack) ? inStack : entry;
  }
}
