package dev.swarm.cli.config;

import dev.swarm.core.base.text.Nearest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The daemon's effective configuration: each option's value, and the file, variable or flag that
 * set it.
 */
public final class DaemonSettings {
  private static final Pattern FIRST_FLAG = Pattern.compile("--([a-z-]+)");

  /** Values that need no quotes in YAML. */
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9/](?:[\\w/.:=+-]*[\\w/.=+-])?");

  /** Known {@code SWARM_} variables that are not daemon options. */
  private static final Set<String> OTHER_VARIABLES =
      Set.of("SWARM_HOST", "SWARM_CONTEXT", "SWARM_CREDENTIAL", "SWARM_DAEMON_JAVA_OPTS");

  private final Map<DaemonOption, DaemonOptionValue> all;

  private DaemonSettings(Map<DaemonOption, DaemonOptionValue> all) {
    this.all = all;
  }

  /**
   * Merges the options from several sources, such as files and flags. A later source replaces an
   * option's whole value, even a list.
   *
   * @param layers in order of increasing precedence, applied on top of the defaults
   */
  public static DaemonSettings of(List<Map<DaemonOption, DaemonOptionValue>> layers) {
    Map<DaemonOption, DaemonOptionValue> all = new EnumMap<>(DaemonOption.class);
    for (DaemonOption option : DaemonOption.values()) {
      all.put(option, new DaemonOptionValue(option.defaults(), DaemonOptionValue.BUILT_IN));
    }
    layers.forEach(all::putAll);
    return new DaemonSettings(all);
  }

  /**
   * Returns the options that environment variables set. Empty variables are ignored.
   *
   * @param problems receives a message for each error
   */
  public static Map<DaemonOption, DaemonOptionValue> ofEnvironment(
      Map<String, String> environment, List<String> problems) {
    Map<DaemonOption, DaemonOptionValue> settings = new EnumMap<>(DaemonOption.class);
    for (DaemonOption option : DaemonOption.values()) {
      String text = environment.getOrDefault(option.variable(), "").strip();
      List<String> values = new ArrayList<>();
      try {
        for (String word : option.isList() ? text.split("\\s+") : new String[] {text}) {
          values.addAll(word.isEmpty() ? List.of() : values(option, word));
        }
      } catch (IllegalArgumentException e) {
        problems.add(option.variable() + ": " + e.getMessage());
      }
      if (!text.isEmpty()) {
        settings.put(option, new DaemonOptionValue(values, option.variable()));
      }
    }
    return settings;
  }

  /**
   * Returns a "did you mean" warning for each unknown {@code SWARM_} environment variable that
   * resembles an option's variable.
   */
  public static List<String> misspelt(Set<String> variables) {
    List<String> known = Arrays.stream(DaemonOption.values()).map(DaemonOption::variable).toList();
    return new TreeSet<>(variables)
        .stream()
            .filter(name -> name.startsWith("SWARM_") && !known.contains(name))
            .filter(name -> !OTHER_VARIABLES.contains(name))
            .filter(name -> Nearest.isTypo(name, Nearest.to(name, known)))
            .map(name ->
                name
                    + " is not a known option and is ignored; did you mean "
                    + Nearest.to(name, known)
                    + "?")
            .toList();
  }

  /**
   * Converts an option's text to a list of one value, or an empty list for empty text or a false
   * boolean.
   *
   * @throws IllegalArgumentException if the text of a boolean option is not a boolean
   */
  static List<String> values(DaemonOption option, String text) {
    if (option.isSwitch()) {
      return switch (text.toLowerCase(Locale.ROOT)) {
        case "true", "yes", "on", "1" -> List.of("true");
        case "false", "no", "off", "0" -> List.of();
        default ->
            throw new IllegalArgumentException(
                "\"" + option.key() + "\" must be true or false, not " + text);
      };
    }
    return text.isEmpty() ? List.of() : List.of(text);
  }

  /** Returns the value of a single-valued option, or an empty string if it is unset. */
  public String text(DaemonOption option) {
    List<String> values = list(option);
    return values.isEmpty() ? "" : values.getLast();
  }

  public List<String> list(DaemonOption option) {
    return setting(option).values();
  }

  public boolean isOn(DaemonOption option) {
    return !list(option).isEmpty();
  }

  private DaemonOptionValue setting(DaemonOption option) {
    return all.getOrDefault(option, new DaemonOptionValue(List.of(), DaemonOptionValue.BUILT_IN));
  }

  public List<DaemonOption> changed(DaemonSettings other) {
    return Arrays.stream(DaemonOption.values())
        .filter(option -> !list(option).equals(other.list(option)))
        .toList();
  }

  /**
   * Returns a copy that takes from {@code other} only the options that can change without a
   * restart.
   */
  public DaemonSettings reloaded(DaemonSettings other) {
    Map<DaemonOption, DaemonOptionValue> merged = new EnumMap<>(all);
    for (DaemonOption option : DaemonOption.values()) {
      if (option.reloadable()) {
        merged.put(option, other.setting(option));
      }
    }
    return new DaemonSettings(merged);
  }

  /**
   * Prefixes an error message with the file or environment variable, if any, that set the first
   * {@code --option} it mentions.
   */
  public String withOrigin(String message) {
    Matcher flag = FIRST_FLAG.matcher(message);
    String origin =
        flag.find()
            ? DaemonOption.of(flag.group(1)).map(option -> setting(option).origin()).orElse("")
            : "";
    return origin.isEmpty()
            || origin.equals(DaemonOptionValue.BUILT_IN)
            || origin.equals(DaemonOptionValue.COMMAND_LINE)
        ? message
        : origin + ": " + message;
  }

  /** Returns all options as a YAML configuration file, with their sources as comments. */
  public String toYaml() {
    List<String> lines =
        Arrays.stream(DaemonOption.values())
            .map(option -> option.key() + ": " + yaml(option))
            .toList();
    int width = lines.stream().mapToInt(String::length).max().orElse(0);
    StringBuilder page = new StringBuilder();
    for (DaemonOption option : DaemonOption.values()) {
      String line = lines.get(option.ordinal());
      page.append(line).repeat(' ', width - line.length() + 2);
      page.append("# ").append(setting(option).origin()).append('\n');
    }
    return page.toString();
  }

  private String yaml(DaemonOption option) {
    if (option.isSwitch()) {
      return String.valueOf(isOn(option));
    }
    List<String> values = list(option).stream().map(DaemonSettings::quoted).toList();
    return option.isList() ? "[" + String.join(", ", values) + "]" : quoted(text(option));
  }

  private static String quoted(String value) {
    return PLAIN.matcher(value).matches() ? value : "'" + value.replace("'", "''") + "'";
  }
}
