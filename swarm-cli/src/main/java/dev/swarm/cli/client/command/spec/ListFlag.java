package dev.swarm.cli.client.command.spec;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import java.util.List;
import java.util.function.Function;

/**
 * A repeatable service flag, which is {@code --NAME} in {@code service create} and the pair {@code
 * --NAME-add} and {@code --NAME-rm} in {@code service update}.
 */
record ListFlag(ParsedFlags flags, String name) {
  boolean isGiven() {
    return flags.hasAny(adding(), name + "-rm");
  }

  List<String> added() {
    return flags.all(adding());
  }

  <T> List<T> added(Function<String, T> reader) {
    return flags.values(adding(), reader);
  }

  List<String> removed() {
    return removed(text -> text);
  }

  <T> List<T> removed(Function<String, T> reader) {
    return flags.hasAny(name + "-rm") ? flags.values(name + "-rm", reader) : List.of();
  }

  private String adding() {
    return flags.isDeclared(name + "-add") ? name + "-add" : name;
  }
}
