package dev.swarm.compose.yaml;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A YAML scalar, list or mapping in a Compose file, with its position. Immutable. */
public sealed interface YamlValue {
  SourcePosition position();

  String typeName();

  enum ScalarType {
    TEXT("a string"),
    INTEGER("a number"),
    DECIMAL("a number"),
    BOOLEAN("a boolean"),
    NULL("null");

    private final String noun;

    ScalarType(String noun) {
      this.noun = noun;
    }
  }

  /**
   * A YAML string, number, boolean or null.
   *
   * @param substituted whether the text came from variable interpolation, which yields a string
   */
  record Scalar(SourcePosition position, ScalarType kind, String text, boolean substituted)
      implements YamlValue {
    public static Scalar text(SourcePosition sourcePosition, String text) {
      return new Scalar(sourcePosition, ScalarType.TEXT, text, false);
    }

    public static Scalar integer(SourcePosition sourcePosition, long number) {
      return new Scalar(sourcePosition, ScalarType.INTEGER, Long.toString(number), false);
    }

    public static Scalar yes(SourcePosition sourcePosition) {
      return new Scalar(sourcePosition, ScalarType.BOOLEAN, "true", false);
    }

    boolean isNull() {
      return kind == ScalarType.NULL;
    }

    @Override
    public String typeName() {
      return kind.noun;
    }
  }

  record Sequence(SourcePosition position, List<YamlValue> items) implements YamlValue {
    @Override
    public String typeName() {
      return "a list";
    }
  }

  /**
   * A YAML mapping, in file order.
   *
   * @param keys the position of each key
   */
  record Mapping(
      SourcePosition position, Map<String, YamlValue> entries, Map<String, SourcePosition> keys)
      implements YamlValue {
    public static Mapping empty(SourcePosition sourcePosition) {
      return new Mapping(sourcePosition, Map.of(), Map.of());
    }

    public Optional<YamlValue> get(String key) {
      return Optional.ofNullable(entries.get(key)).filter(yamlValue -> !isNull(yamlValue));
    }

    /** Returns the mapping at {@code key}, or an empty mapping if it is missing. */
    public Mapping child(String key) {
      return get(key).map(Mapping.class::cast).orElse(empty(position.member(key)));
    }

    /** Returns the list items at {@code key}, or an empty list if it is missing. */
    public List<YamlValue> items(String key) {
      return get(key).map(Sequence.class::cast).map(Sequence::items).orElse(List.of());
    }

    public Optional<Scalar> scalar(String key) {
      return get(key).map(Scalar.class::cast);
    }

    public Optional<String> text(String key) {
      return scalar(key).map(Scalar::text);
    }

    public boolean on(String key) {
      return text(key).map("true"::equals).orElse(false);
    }

    public Optional<Long> number(String key) {
      return text(key).map(Long::valueOf);
    }

    public List<String> texts(String key) {
      return items(key).stream().map(item -> ((Scalar) item).text()).toList();
    }

    /** Returns the mapping at {@code key} as a string map, with "" for null. */
    public Map<String, String> map(String key) {
      Map<String, String> map = new LinkedHashMap<>();
      child(key).entries().forEach((name, yamlValue) -> map.put(name, ((Scalar) yamlValue).text()));
      return map;
    }

    public Mapping with(String key, YamlValue yamlValue) {
      Map<String, YamlValue> changed = new LinkedHashMap<>(entries);
      Map<String, SourcePosition> positions = new LinkedHashMap<>(keys);
      changed.put(key, yamlValue);
      positions.putIfAbsent(key, yamlValue.position());
      return new Mapping(position, changed, positions);
    }

    public Mapping with(String key, String text) {
      return with(key, Scalar.text(at(key), text));
    }

    public Mapping with(String key, List<? extends YamlValue> items) {
      return with(key, new Sequence(at(key), List.copyOf(items)));
    }

    /** Adds an item to the list at {@code key}, which may be missing. */
    public Mapping plus(String key, YamlValue item) {
      return with(key, Stream.concat(items(key).stream(), Stream.of(item)).toList());
    }

    /** Changes the mapping at {@code key}, which may be missing. */
    public Mapping edit(String key, UnaryOperator<Mapping> change) {
      return with(key, change.apply(child(key)));
    }

    public Mapping retain(Predicate<String> key) {
      Map<String, YamlValue> kept = new LinkedHashMap<>(entries);
      kept.keySet().removeIf(key.negate());
      return new Mapping(position, kept, keys);
    }

    public boolean has(String key) {
      return get(key).isPresent();
    }

    public Set<String> names() {
      return entries.keySet();
    }

    /** Returns the values, which must be mappings. */
    public List<Mapping> children() {
      return names().stream().map(this::child).toList();
    }

    public List<Mapping> mappings(String key) {
      return items(key).stream().map(Mapping.class::cast).toList();
    }

    /** Returns the position of a key, or of this mapping if the key is missing. */
    public SourcePosition at(String key) {
      return keys.getOrDefault(key, position);
    }

    public Mapping without(String key) {
      Map<String, YamlValue> changed = new LinkedHashMap<>(entries);
      changed.remove(key);
      return new Mapping(position, changed, keys);
    }

    @Override
    public String typeName() {
      return "a mapping";
    }
  }

  static boolean isNull(YamlValue yamlValue) {
    return yamlValue instanceof Scalar scalar && scalar.isNull();
  }
}
