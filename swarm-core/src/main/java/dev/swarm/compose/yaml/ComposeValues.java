package dev.swarm.compose.yaml;

import com.google.protobuf.Duration;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.operation.deploy.StackNamespace;
import docker.swarmkit.v1.Driver;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads validated Compose values as the types of protobuf fields. */
public final class ComposeValues {
  private static final long UINT32_MAX = 0xFFFF_FFFFL;

  private ComposeValues() {}

  public static Optional<Duration> duration(Mapping from, String key) {
    return from.text(key)
        .map(text -> Durations.toWire(java.time.Duration.ofNanos(DurationParser.parseNanos(text))));
  }

  /** For fields in which zero means unset, as the Engine API stores them. */
  public static Optional<Duration> nonZeroDuration(Mapping from, String key) {
    return duration(from, key).filter(duration -> !duration.equals(Duration.getDefaultInstance()));
  }

  public static Optional<Long> natural(Mapping from, String key) {
    return from.scalar(key).map(number -> atMost(Long.MAX_VALUE, number));
  }

  public static Optional<Integer> count(Mapping from, String key) {
    return from.scalar(key).map(number -> (int) atMost(Integer.MAX_VALUE, number));
  }

  public static Optional<Integer> fileMode(Mapping from) {
    return from.scalar("mode").map(number -> (int) atMost(UINT32_MAX, number));
  }

  private static long atMost(long max, Scalar scalar) {
    long number = Long.parseLong(scalar.text());
    if (number < 0 || number > max) {
      throw scalar
          .position()
          .error(number + (number < 0 ? " cannot be negative" : " is too large"));
    }
    return number;
  }

  /** Reads an enum value, such as {@code ON_FAILURE} from {@code on-failure}. */
  public static <E extends Enum<E>> Optional<E> choice(Mapping from, String key, Class<E> type) {
    Scalar given = from.scalar(key).orElse(null);
    if (given == null || given.text().isEmpty()) {
      return Optional.empty();
    }
    List<E> values =
        Stream.of(type.getEnumConstants())
            .filter(value -> !value.name().equals("UNRECOGNIZED"))
            .toList();
    for (E value : values) {
      if (word(value).equalsIgnoreCase(given.text())) {
        return Optional.of(value);
      }
    }
    String words = values.stream().map(ComposeValues::word).collect(Collectors.joining(", "));
    throw given.position().error("\"%s\" must be one of %s".formatted(given.text(), words));
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace("isolation_", "").replace('_', '-');
  }

  /**
   * Returns Docker's name for a declared network, volume, secret or config: its {@code name:} if
   * set, else {@code inner}, with the stack's prefix unless the object is external. In the swarm,
   * only a volume is sure to have this name.
   */
  public static String name(StackNamespace stack, String inner, Mapping declared) {
    return declared
        .text("name")
        .orElseGet(() -> declared.on("external") ? inner : stack.prefixed(inner));
  }

  /** Reads {@code driver} and an object's driver options. */
  public static Driver.Builder driver(Mapping from, String optionsKey, String fallback) {
    return Driver.newBuilder()
        .setName(from.text("driver").filter(name -> !name.isEmpty()).orElse(fallback))
        .putAllOptions(from.map(optionsKey));
  }
}
