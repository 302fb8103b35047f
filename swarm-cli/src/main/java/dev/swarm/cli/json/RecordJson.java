package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Converts records to and from JSON, so that a route and its command share one definition. Loads
 * neither protobuf nor Jackson's mapper for the client, because both are slow to start.
 *
 * <p>A component's name gives the field's name: {@code nodeId} is {@code NodeID}. Reading ignores
 * case and unknown fields, and an absent field gives an empty value. An empty {@link Optional} is
 * not written. A {@link Duration} is in nanoseconds.
 */
public final class RecordJson {
  /** Marks a record whose fields are part of the enclosing object, unless they are all empty. */
  public interface Inline {}

  private record Field(String name, Type type, Method accessor) {}

  private record Shape(Constructor<?> constructor, List<Field> fields) {}

  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final Map<Class<?>, Shape> SHAPES = new ConcurrentHashMap<>();

  private RecordJson() {}

  /** Reads a daemon's response. Its version may differ, so a value of another type is accepted. */
  public static <R extends Record> R readResponse(Class<R> type, JsonNode json) {
    return read(type, JsonValueWithPath.response(json));
  }

  /**
   * Reads a request, in which numbers are counts (0 to 2³¹-1).
   *
   * @throws InvalidJsonException if a value has the wrong type or range
   */
  public static <R extends Record> R read(Class<R> type, JsonValueWithPath in) {
    return type.cast(value(type, in, !in.reading().isResponse()));
  }

  private static Object value(Type type, JsonValueWithPath in, boolean strict) {
    JsonNode node = in.node();
    if (type instanceof ParameterizedType generic) {
      return container(generic, in, strict);
    } else if (type == JsonNode.class) {
      return node;
    } else if (type == String.class) {
      return strict ? ScalarJsonConverter.STRING.read(in) : node.asText();
    } else if (type == boolean.class || type == Boolean.class) {
      return strict ? ScalarJsonConverter.BOOL.read(in) : node.asBoolean();
    } else if (type == int.class) {
      return strict ? ScalarJsonConverter.COUNT.read(in) : node.asInt();
    } else if (type == long.class || type == Long.class) {
      return strict ? (long) (Integer) ScalarJsonConverter.COUNT.read(in) : node.asLong();
    } else if (type == Duration.class) {
      return Duration.ofNanos(strict ? (Long) ScalarJsonConverter.AMOUNT.read(in) : node.asLong());
    }
    JsonValueWithPath object =
        strict || node.isObject() ? in : JsonValueWithPath.response(NODES.objectNode());
    JsonValueWithPath.Members members = object.members();
    JsonValueWithPath absent = JsonValueWithPath.response(NODES.missingNode());
    Shape shape = shape((Class<?>) type);
    List<Object> values = new ArrayList<>();
    for (Field field : shape.fields()) {
      boolean inline = Inline.class.isAssignableFrom(field.accessor().getReturnType());
      Optional<JsonValueWithPath> found = inline ? Optional.of(object) : members.get(field.name());
      values.add(value(field.type(), found.orElse(absent), strict && found.isPresent()));
    }
    try {
      return shape.constructor().newInstance(values.toArray());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create " + type, e);
    }
  }

  private static Object container(ParameterizedType type, JsonValueWithPath in, boolean strict) {
    Type[] arguments = type.getActualTypeArguments();
    if (type.getRawType() == Optional.class) {
      return in.isNull() ? Optional.empty() : Optional.of(value(arguments[0], in, strict));
    }
    if (type.getRawType() == Map.class) {
      Map<String, Object> map = new LinkedHashMap<>();
      if (strict || in.node().isObject()) {
        for (Map.Entry<String, JsonValueWithPath> entry : in.entries().entrySet()) {
          map.put(entry.getKey(), value(arguments[1], entry.getValue(), strict));
        }
      }
      return map;
    }
    List<Object> list = new ArrayList<>();
    if (strict || in.node().isArray()) {
      for (JsonValueWithPath element : in.elements()) {
        list.add(value(arguments[0], element, strict));
      }
    }
    return list;
  }

  public static ObjectNode write(Record record) {
    ObjectNode out = NODES.objectNode();
    for (Field field : shape(record.getClass()).fields()) {
      Object value;
      try {
        value = field.accessor().invoke(record);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot read " + field.accessor(), e);
      }
      if (value instanceof Inline && value instanceof Record inline) {
        if (!inline.equals(empty(inline.getClass()))) {
          out.setAll(write(inline));
        }
      } else if (!Optional.empty().equals(value)) {
        out.set(field.name(), json(value));
      }
    }
    return out;
  }

  /** Returns the record that an object without fields stands for. */
  public static <R extends Record> R empty(Class<R> type) {
    return readResponse(type, NODES.missingNode());
  }

  // A pattern switch would be shorter, but linking it slows down the client's start.
  private static JsonNode json(Object value) {
    if (value instanceof String text) {
      return NODES.textNode(text);
    }
    if (value instanceof Boolean on) {
      return NODES.booleanNode(on);
    }
    if (value instanceof Number number) {
      return NODES.numberNode(number.longValue());
    }
    if (value instanceof Duration duration) {
      return NODES.numberNode(duration.toNanos());
    }
    if (value instanceof Optional<?> present) {
      return json(present.orElseThrow());
    }
    if (value instanceof List<?> list) {
      ArrayNode array = NODES.arrayNode();
      for (Object element : list) {
        array.add(json(element));
      }
      return array;
    }
    if (value instanceof Map<?, ?> map) {
      ObjectNode object = NODES.objectNode();
      map.forEach((key, each) -> object.set((String) key, json(each)));
      return object;
    }
    return value instanceof JsonNode node ? node : write((Record) value);
  }

  private static Shape shape(Class<?> type) {
    return SHAPES.computeIfAbsent(type, RecordJson::describe);
  }

  private static Shape describe(Class<?> type) {
    List<Field> fields = new ArrayList<>();
    List<Class<?>> parameters = new ArrayList<>();
    for (RecordComponent component : type.getRecordComponents()) {
      String name = component.getName();
      name = name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1);
      name = name.endsWith("Id") ? name.substring(0, name.length() - 1) + "D" : name;
      fields.add(new Field(name, component.getGenericType(), component.getAccessor()));
      parameters.add(component.getType());
    }
    try {
      return new Shape(type.getConstructor(parameters.toArray(new Class<?>[0])), fields);
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException(type + " must be public", e);
    }
  }
}
