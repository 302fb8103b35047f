package dev.swarm.core.loop.adopt;

import dev.swarm.core.base.text.ShellQuoting;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.store.Snapshot;
import java.util.regex.Pattern;

/** Turns names and other users' text into arguments of commands that an operator copies. */
public final class ShellWords {

  /** A name that a command cannot mistake for a flag. */
  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][\\w.-]*");

  private ShellWords() {}

  /** Returns one shell word with the value {@code text}. It contains no control characters. */
  public static String quote(String text) {
    return ShellQuoting.quote(text);
  }

  /** Returns the node's host name if it is ordinary and unique, and otherwise the node ID. */
  static String node(Snapshot snapshot, Node node) {
    boolean usable =
        NAME.matcher(node.hostname()).matches()
            && snapshot.nodes().stream()
                .filter(other -> !other.id().equals(node.id()))
                .noneMatch(other ->
                    other.hostname().equalsIgnoreCase(node.hostname())
                        || other.id().value().equals(node.hostname()));
    return usable ? node.hostname() : quote(node.id().value());
  }

  static String service(Service service) {
    return object(service.name(), service.id().value());
  }

  /** Returns an object's name if it is ordinary, and otherwise its ID. */
  static String object(String name, String id) {
    return NAME.matcher(name).matches() ? name : quote(id);
  }
}
