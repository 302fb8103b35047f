package dev.swarm.cli.client.command.flag;

import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.model.spec.HiddenValues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The parsed flag values of one command line. Reading an undeclared flag is a bug and throws,
 * except in {@link #hasAny}, which skips it.
 */
public final class ParsedFlags {
  private final Map<String, Flag> declared;
  private final Map<String, List<String>> given;

  /**
   * Wraps the values of the flags that the user gave.
   *
   * @param given the values by flag name; {@code "true"} or {@code "false"} for boolean flags
   */
  public ParsedFlags(Map<String, Flag> declared, Map<String, List<String>> given) {
    this.declared = declared;
    this.given = given;
  }

  public boolean isDeclared(String name) {
    return declared.containsKey(name);
  }

  public boolean has(String name) {
    return given.containsKey(flag(name).name());
  }

  public boolean hasAny(String... names) {
    for (String name : names) {
      if (isDeclared(name) && has(name)) {
        return true;
      }
    }
    return false;
  }

  /** Returns the flags as if the user had omitted one. */
  public ParsedFlags without(String name) {
    Map<String, List<String>> rest = new LinkedHashMap<>(given);
    rest.remove(name);
    return new ParsedFlags(declared, rest);
  }

  public Iterable<String> names() {
    return given.keySet();
  }

  public boolean on(String name) {
    return last(name).map("true"::equals).orElse(false);
  }

  public String text(String name) {
    return last(name).orElse("");
  }

  public List<String> all(String name) {
    return given.getOrDefault(flag(name).name(), List.of());
  }

  /**
   * Returns the flag's last value, parsed by {@code reader}, or empty if the flag was not given. An
   * {@link IllegalArgumentException} from {@code reader} becomes a {@link UsageError}.
   */
  public <T> Optional<T> value(String name, Function<String, T> reader) {
    return last(name).map(text -> read(name, text, reader));
  }

  public <T> List<T> values(String name, Function<String, T> reader) {
    return all(name).stream().map(text -> read(name, text, reader)).toList();
  }

  /** Like {@link #values}, but an error does not quote the value, which may be a password. */
  public <T> List<T> hiddenValues(String name, Function<String, T> reader) {
    return all(name).stream()
        .map(text -> read(name, HiddenValues.HIDDEN, _ -> reader.apply(text)))
        .toList();
  }

  private <T> T read(String name, String text, Function<String, T> reader) {
    try {
      return reader.apply(text);
    } catch (IllegalArgumentException e) {
      throw UsageError.value(flag(name), text, e);
    }
  }

  private Optional<String> last(String name) {
    List<String> values = all(name);
    return values.isEmpty() ? Optional.empty() : Optional.of(values.getLast());
  }

  private Flag flag(String name) {
    Flag flag = declared.get(name);
    if (flag == null) {
      throw new IllegalStateException("no flag --" + name + " was declared");
    }
    return flag;
  }
}
