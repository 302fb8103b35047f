package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * A two-way mapping between a protobuf message and a JSON object. One list of fields drives both
 * reading and writing, so the two cannot diverge. An unknown protobuf field name fails at class
 * initialization.
 */
public final class ProtobufJsonMapping implements JsonValueConverter {

  /** Copies part of a message, usually one field, from JSON to protobuf and back. */
  public interface FieldRule {
    void read(JsonValueWithPath.Members in, Message.Builder into);

    void write(Message from, ObjectNode out);
  }

  private final Message prototype;
  private final List<FieldRule> members;

  private ProtobufJsonMapping(Message prototype, List<FieldRule> members) {
    this.prototype = prototype;
    this.members = List.copyOf(members);
  }

  public static Builder of(Message prototype) {
    return new Builder(prototype);
  }

  /**
   * Maps every field of a message under its own name: {@code service_id} is {@code ServiceID}.
   * Enums are always written, and other empty fields are omitted.
   *
   * @param others the mappings of the nested messages that do not follow this convention
   */
  public static ProtobufJsonMapping conventional(Message prototype, ProtobufJsonMapping... others) {
    Builder mapping = of(prototype);
    for (FieldDescriptor field : prototype.getDescriptorForType().getFields()) {
      String json =
          Character.toUpperCase(field.getName().charAt(0)) + field.getJsonName().substring(1);
      json = json.replaceFirst("Id(s?)$", "ID$1");
      if (field.getJavaType() == JavaType.ENUM) {
        mapping.always(json, field.getName());
      } else if (field.getJavaType() != JavaType.MESSAGE
          || field.isMapField()
          || field.getMessageType().getFullName().startsWith("google.")) {
        mapping.field(json, field.getName());
      } else {
        Message nested =
            prototype.newBuilderForType().newBuilderForField(field).getDefaultInstanceForType();
        mapping.field(
            json,
            field.getName(),
            Stream.of(others)
                .filter(other -> other.prototype == nested)
                .findAny()
                .orElseGet(() -> conventional(nested, others)));
      }
    }
    return mapping.build();
  }

  /** Returns a mapping that also runs {@code writer} on its output. */
  ProtobufJsonMapping alsoWriting(BiConsumer<Message, ObjectNode> writer) {
    return new ProtobufJsonMapping(
        prototype, Stream.concat(members.stream(), Stream.of(new OutputOnlyRule(writer))).toList());
  }

  /** Parses JSON into a new message. Missing fields keep their defaults. */
  @Override
  public Message read(JsonValueWithPath in) {
    Message.Builder into = prototype.newBuilderForType();
    merge(in, into);
    return into.build();
  }

  public <M extends Message> M readAs(Class<M> type, JsonValueWithPath in) {
    return type.cast(read(in));
  }

  /** Parses a daemon's response, and skips the values that this version does not know. */
  public <M extends Message> M readResponse(Class<M> type, JsonNode json) {
    return readAs(type, JsonValueWithPath.response(json.isObject() ? json : emptyObject()));
  }

  /** Parses a response that is a list, as {@link #readResponse} does. */
  public <M extends Message> List<M> readResponses(Class<M> type, JsonNode list) {
    return list.valueStream().map(json -> readResponse(type, json)).toList();
  }

  /** Merges JSON into {@code into}. Fields that the JSON omits keep their values. */
  public void merge(JsonValueWithPath in, Message.Builder into) {
    JsonValueWithPath.Members object = in.members();
    merge(object, into);
    object.reportUnknown();
  }

  void merge(JsonValueWithPath.Members object, Message.Builder into) {
    for (FieldRule fieldRule : members) {
      try {
        fieldRule.read(object, into);
      } catch (InvalidJsonException e) {
        if (!object.parent().reading().isResponse()) {
          throw e;
        }
      }
    }
  }

  @Override
  public ObjectNode write(Object message) {
    ObjectNode out = JsonNodeFactory.instance.objectNode();
    write((Message) message, out);
    return out;
  }

  private void write(Message message, ObjectNode out) {
    for (FieldRule fieldRule : members) {
      fieldRule.write(message, out);
    }
  }

  @Override
  public boolean isEmpty(Object value) {
    return false;
  }

  /** Builds a JSON mapping. Fields are written in the order in which they are added. */
  public static final class Builder {
    private final Message prototype;
    private final Descriptor descriptor;
    private final List<FieldRule> members = new ArrayList<>();

    private Builder(Message prototype) {
      this.prototype = prototype;
      this.descriptor = prototype.getDescriptorForType();
    }

    /** Adds a field that is omitted when empty. */
    public Builder field(String json, String proto) {
      return add(json, proto, usual(proto), JsonFieldMapping.EmptyValuePolicy.OMITTED);
    }

    public Builder field(String json, String proto, JsonValueConverter type) {
      return add(json, proto, type, JsonFieldMapping.EmptyValuePolicy.OMITTED);
    }

    /** Adds a field that is written even when empty. */
    public Builder always(String json, String proto) {
      return add(json, proto, usual(proto), JsonFieldMapping.EmptyValuePolicy.WRITTEN);
    }

    public Builder always(String json, String proto, JsonValueConverter type) {
      return add(json, proto, type, JsonFieldMapping.EmptyValuePolicy.WRITTEN);
    }

    /** Adds a field that is written as null when absent. */
    public Builder orNull(String json, String proto, JsonValueConverter type) {
      return add(json, proto, type, JsonFieldMapping.EmptyValuePolicy.NULL);
    }

    /** Adds a field that is written as {@code {}} when absent. */
    public Builder orEmpty(String json, String proto, JsonValueConverter type) {
      return add(json, proto, type, JsonFieldMapping.EmptyValuePolicy.EMPTY_OBJECT);
    }

    public Builder required(String json, String proto) {
      always(json, proto);
      return check((in, into) -> {
        if (in.get(json).filter(v -> !v.node().asText().isEmpty()).isEmpty()) {
          throw in.bad(json, "must be set");
        }
      });
    }

    /** Adds an input-only field, such as a private key. */
    public Builder secret(String json, String proto, JsonValueConverter type) {
      members.add(
          new JsonFieldMapping(
              json, find(proto), type, JsonFieldMapping.EmptyValuePolicy.NEVER_WRITTEN));
      return this;
    }

    /**
     * Makes the parser ignore the most recently added field if the request's API version is below
     * 1.{@code minor}.
     */
    public Builder since(int minor) {
      members.add(new MinApiVersionRule(minor, members.removeLast()));
      return this;
    }

    /** Flattens a nested message's fields into this JSON object. */
    public Builder inline(String proto, ProtobufJsonMapping protobufJsonMapping) {
      members.add(new InlinedMessageRule(find(proto), protobufJsonMapping));
      return this;
    }

    /**
     * Groups some of the protobuf message's own fields into a nested JSON object named {@code
     * json}.
     */
    public Builder group(String json, ProtobufJsonMapping protobufJsonMapping) {
      members.add(new NestedObjectRule(json, protobufJsonMapping));
      return this;
    }

    /** Adds a validation step that runs after the earlier fields are parsed. */
    public Builder check(ReadStep readStep) {
      members.add(readStep);
      return this;
    }

    public Builder written(BiConsumer<Message, ObjectNode> writer) {
      return member(new OutputOnlyRule(writer));
    }

    public Builder member(FieldRule fieldRule) {
      members.add(fieldRule);
      return this;
    }

    public Builder ignored(String... names) {
      return check((in, into) -> {
        for (String name : names) {
          var _ = in.get(name);
        }
      });
    }

    public ProtobufJsonMapping build() {
      return new ProtobufJsonMapping(prototype, members);
    }

    private Builder add(
        String json,
        String proto,
        JsonValueConverter type,
        JsonFieldMapping.EmptyValuePolicy emptyValuePolicy) {
      members.add(new JsonFieldMapping(json, find(proto), type, emptyValuePolicy));
      return this;
    }

    private JsonValueConverter usual(String proto) {
      FieldDescriptor field = find(proto);
      return field.isMapField()
          ? ScalarJsonConverter.STRING
          : ScalarJsonConverter.defaultFor(field);
    }

    private FieldDescriptor find(String proto) {
      FieldDescriptor field = descriptor.findFieldByName(proto);
      if (field == null) {
        throw new IllegalArgumentException(descriptor.getFullName() + " has no field " + proto);
      }
      return field;
    }
  }

  /**
   * A step that runs only when JSON is parsed into protobuf, to validate fields or set derived
   * values.
   */
  @FunctionalInterface
  public interface ReadStep extends FieldRule {
    @Override
    void read(JsonValueWithPath.Members in, Message.Builder into);

    @Override
    default void write(Message from, ObjectNode out) {}
  }

  private record OutputOnlyRule(BiConsumer<Message, ObjectNode> writer) implements FieldRule {
    @Override
    public void read(JsonValueWithPath.Members in, Message.Builder into) {}

    @Override
    public void write(Message from, ObjectNode out) {
      writer.accept(from, out);
    }
  }

  private record InlinedMessageRule(FieldDescriptor field, ProtobufJsonMapping shape)
      implements FieldRule {
    @Override
    public void read(JsonValueWithPath.Members in, Message.Builder into) {
      shape.merge(in, into.getFieldBuilder(field));
    }

    @Override
    public void write(Message from, ObjectNode out) {
      shape.write((Message) from.getField(field), out);
    }
  }

  private record NestedObjectRule(String json, ProtobufJsonMapping shape) implements FieldRule {
    @Override
    public void read(JsonValueWithPath.Members in, Message.Builder into) {
      in.get(json).ifPresent(child -> shape.merge(child, into));
    }

    @Override
    public void write(Message from, ObjectNode out) {
      out.set(json, shape.write(from));
    }
  }

  private record MinApiVersionRule(int minor, FieldRule member) implements FieldRule {
    @Override
    public void read(JsonValueWithPath.Members in, Message.Builder into) {
      if (in.parent().reading().apiMinor() >= minor) {
        member.read(in, into);
      }
    }

    @Override
    public void write(Message from, ObjectNode out) {
      member.write(from, out);
    }
  }

  static JsonNode emptyObject() {
    return JsonNodeFactory.instance.objectNode();
  }
}
