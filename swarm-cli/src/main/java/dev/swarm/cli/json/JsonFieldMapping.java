package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Maps one JSON field to one protobuf field. A null field or list element counts as absent. */
final class JsonFieldMapping implements ProtobufJsonMapping.FieldRule {

  /** How an absent or empty protobuf field is written to JSON. */
  enum EmptyValuePolicy {
    OMITTED,
    WRITTEN,
    NULL,
    EMPTY_OBJECT,
    NEVER_WRITTEN
  }

  private final String json;
  private final FieldDescriptor proto;
  private final JsonValueConverter type;
  private final EmptyValuePolicy absence;

  // The descriptor would recompute these on every call.
  private final boolean isMap;
  private final boolean isRepeated;
  private final boolean hasPresence;

  JsonFieldMapping(
      String json, FieldDescriptor proto, JsonValueConverter type, EmptyValuePolicy absence) {
    this.json = json;
    this.proto = proto;
    this.type = type;
    this.absence = absence;
    isMap = proto.isMapField();
    isRepeated = proto.isRepeated();
    hasPresence = proto.hasPresence();
  }

  @Override
  public void read(JsonValueWithPath.Members in, Message.Builder into) {
    Optional<JsonValueWithPath> found = in.get(json);
    if (found.isEmpty()) {
      return;
    }
    JsonValueWithPath value = found.get();
    if (isMap) {
      readMap(value, into);
    } else if (isRepeated) {
      into.setField(
          proto, value.elements().stream().filter(item -> !item.isNull()).map(type::read).toList());
    } else if (type instanceof ProtobufJsonMapping protobufJsonMapping) {
      rejectOneofConflict(value, into);
      protobufJsonMapping.merge(value, into.getFieldBuilder(proto));
    } else {
      readSingle(value, into);
    }
  }

  private void readSingle(JsonValueWithPath value, Message.Builder into) {
    Object read = type.read(value);
    if (type.isEmpty(read)) {
      into.clearField(proto);
    } else {
      rejectOneofConflict(value, into);
      into.setField(proto, read);
    }
  }

  private void readMap(JsonValueWithPath value, Message.Builder into) {
    into.clearField(proto);
    value.entries().forEach((key, item) -> into.addRepeatedField(proto, entry(into, key, item)));
  }

  private Message entry(Message.Builder into, String key, JsonValueWithPath item) {
    Message.Builder entry = into.newBuilderForField(proto);
    FieldDescriptor keyField = proto.getMessageType().findFieldByNumber(1);
    FieldDescriptor valueField = proto.getMessageType().findFieldByNumber(2);
    entry.setField(keyField, key);
    entry.setField(valueField, item.isNull() ? "" : type.read(item));
    return entry.build();
  }

  private void rejectOneofConflict(JsonValueWithPath value, Message.Builder into) {
    var oneof = proto.getContainingOneof();
    if (oneof != null && into.hasOneof(oneof)) {
      FieldDescriptor first = into.getOneofFieldDescriptor(oneof);
      if (first != null && !first.equals(proto)) {
        throw value.bad("conflicts with another field that is also set; set only one of them");
      }
    }
  }

  /** Uses as few reflective calls as it can, because they dominate the cost of a long list. */
  @Override
  public void write(Message from, ObjectNode out) {
    switch (absence) {
      case NEVER_WRITTEN -> {}
      case WRITTEN -> out.set(json, written(from.getField(proto)));
      case OMITTED, NULL, EMPTY_OBJECT -> writeIfPresent(from, out);
    }
  }

  private void writeIfPresent(Message from, ObjectNode out) {
    if (!hasPresence || from.hasField(proto)) {
      Object value = from.getField(proto);
      if (!(isRepeated ? ((List<?>) value).isEmpty() : type.isEmpty(value)) || isOptionalCount()) {
        out.set(json, written(value));
        return;
      }
    }
    if (absence == EmptyValuePolicy.NULL) {
      out.set(json, NullNode.getInstance());
    } else if (absence == EmptyValuePolicy.EMPTY_OBJECT) {
      out.set(json, ProtobufJsonMapping.emptyObject());
    }
  }

  /** Whether 0 differs from an absent value. */
  private boolean isOptionalCount() {
    return hasPresence
        && proto.getType() == FieldDescriptor.Type.UINT32
        && proto.getRealContainingOneof() == null;
  }

  private JsonNode written(Object value) {
    if (isMap) {
      return writeMap((List<?>) value);
    }
    if (isRepeated) {
      ArrayNode list = JsonNodeFactory.instance.arrayNode();
      ((List<?>) value).forEach(item -> list.add(type.write(item)));
      return list;
    }
    return type.write(value);
  }

  /** Writes a map with sorted keys, as Go does. */
  private JsonNode writeMap(List<?> entries) {
    Map<String, JsonNode> sorted = new TreeMap<>();
    for (Object entry : entries) {
      MapEntry<?, ?> pair = (MapEntry<?, ?>) entry;
      sorted.put((String) pair.getKey(), type.write(pair.getValue()));
    }
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    sorted.forEach(object::set);
    return object;
  }
}
