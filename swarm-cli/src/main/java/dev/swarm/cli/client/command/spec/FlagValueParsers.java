package dev.swarm.cli.client.command.spec;

import com.google.protobuf.Duration;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.json.ApiTimeFormatter;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.net.Subnet;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.GenericResource;
import docker.swarmkit.v1.PlacementPreference;
import docker.swarmkit.v1.Privileges.CredentialSpec;
import docker.swarmkit.v1.SpreadOver;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Parses the values of service flags such as {@code --ulimit} and {@code --dns}. Invalid values
 * throw {@link IllegalArgumentException} with a message for the user.
 */
public final class FlagValueParsers {
  private static final Pattern DOMAIN =
      Pattern.compile("[a-zA-Z0-9_](?:[a-zA-Z0-9_-]{0,62})(?:\\.[a-zA-Z0-9_-]{1,63})*\\.?");

  private FlagValueParsers() {}

  /**
   * Returns a {@code key=value} label unchanged, or throws if its key is empty or has inner or
   * trailing white space.
   */
  public static String label(String text) {
    String key = TextSplitter.pair(text).key().stripLeading();
    if (key.isEmpty()) {
      throw new InvalidValueException("KEY=VALUE", text);
    }
    if (key.chars().anyMatch(Character::isWhitespace)) {
      throw new IllegalArgumentException("a label key cannot contain whitespace");
    }
    return text;
  }

  public static boolean isIp(String text) {
    return Subnet.address(text).isPresent();
  }

  /** Validates a DNS search domain; a dot means none. */
  public static String dnsSearch(String text) {
    String domain = text.strip();
    if (domain.equals(".") || (domain.length() <= 255 && DOMAIN.matcher(domain).matches())) {
      return domain;
    }
    throw new InvalidValueException("a domain, or . for none", text);
  }

  /**
   * Converts an extra {@code /etc/hosts} entry, {@code host:ip}, to the API's {@code "ip host"}.
   */
  public static String extraHost(String text) {
    int split = text.indexOf('=') >= 0 ? text.indexOf('=') : text.indexOf(':');
    if (split <= 0) {
      throw new InvalidValueException("HOST:IP, as in db:10.0.0.7", text);
    }
    String address = text.substring(split + 1).replaceAll("^\\[|]$", "");
    if (!isIp(address)) {
      throw new InvalidValueException("HOST:IP, as in db:10.0.0.7", text);
    }
    return address + " " + text.substring(0, split);
  }

  /** Parses a {@code --ulimit} value, {@code name=soft[:hard]}. */
  static ContainerSpec.Ulimit ulimit(String text) {
    TextSplitter.Pair pair = TextSplitter.pair(text);
    if (pair.key().isEmpty() || !pair.value().matches("-?[0-9]{1,18}(:-?[0-9]{1,18})?")) {
      throw new InvalidValueException(
          "NAME=SOFT[:HARD] in whole numbers, as in nofile=1024:2048", text);
    }
    int colon = pair.value().indexOf(':');
    long soft = Long.parseLong(colon < 0 ? pair.value() : pair.value().substring(0, colon));
    long hard = colon < 0 ? soft : Long.parseLong(pair.value().substring(colon + 1));
    if (hard != -1 && (soft == -1 || soft > hard)) {
      throw new IllegalArgumentException(
          "the soft limit " + soft + " is above the hard limit " + hard);
    }
    return ContainerSpec.Ulimit.newBuilder()
        .setName(pair.key())
        .setHard(hard)
        .setSoft(soft)
        .build();
  }

  /** Parses a generic resource reservation such as {@code gpu=2}. */
  static GenericResource genericResource(String text) {
    TextSplitter.Pair pair = TextSplitter.pair(text);
    if (pair.key().isBlank() || !pair.value().matches("\\d{1,18}")) {
      throw new InvalidValueException("KIND=COUNT, as in gpu=2", text);
    }
    GenericResource.Builder resource = GenericResource.newBuilder();
    resource
        .getDiscreteResourceSpecBuilder()
        .setKind(pair.key())
        .setValue(Long.parseLong(pair.value()));
    return resource.build();
  }

  static PlacementPreference placementPreference(String text) {
    TextSplitter.Pair pair = TextSplitter.pair(text);
    if (!pair.hasValue() || !pair.key().equals("spread")) {
      throw new InvalidValueException("spread=KEY, as in spread=node.labels.zone", text);
    }
    return PlacementPreference.newBuilder()
        .setSpread(SpreadOver.newBuilder().setSpreadDescriptor(pair.value()))
        .build();
  }

  /**
   * Parses a Windows credential spec. Empty text yields an empty spec, which removes the setting.
   */
  static CredentialSpec.Builder credentialSpec(String text) {
    CredentialSpec.Builder spec = CredentialSpec.newBuilder();
    if (text.isEmpty()) {
      return spec;
    }
    int scheme = text.indexOf("://");
    String value = scheme < 0 ? "" : text.substring(scheme + 3);
    return switch (scheme < 0 ? "" : text.substring(0, scheme)) {
      case "config" -> spec.setConfig(value);
      case "file" -> spec.setFile(value);
      case "registry" -> spec.setRegistry(value);
      default ->
          throw new InvalidValueException("config://NAME, file://NAME or registry://NAME", text);
    };
  }

  public static Duration duration(String text) {
    return ApiTimeFormatter.duration(DurationParser.parseNanos(text));
  }

  /**
   * Returns the enum constant that a word such as {@code start-first} names.
   *
   * @param what the flag or option, for the error message
   * @param unset the result for empty text
   */
  public static <E extends Enum<E>> E choice(String what, String text, E unset) {
    Map<String, E> choices = new LinkedHashMap<>();
    for (E value : unset.getDeclaringClass().getEnumConstants()) {
      choices.put(
          value.name().toLowerCase(Locale.ROOT).replace("isolation_", "").replace('_', '-'), value);
    }
    choices.remove("unrecognized");
    E chosen = text.isEmpty() ? unset : choices.get(text.toLowerCase(Locale.ROOT));
    if (chosen == null) {
      throw UsageError.conflict(
          "%s: \"%s\" is not one of %s".formatted(what, text, String.join(", ", choices.keySet())));
    }
    return chosen;
  }

  /** Returns a number for a 32-bit field of a spec. */
  static int count(String what, long value) {
    if (value < 0 || value > Integer.MAX_VALUE) {
      throw UsageError.conflict(what + ": " + value + " is not between 0 and " + Integer.MAX_VALUE);
    }
    return (int) value;
  }
}
