package dev.swarm.core.control.service;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import docker.swarmkit.v1.ServiceSpec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A three-way merge of service specs. Each label is a field; a list or a payload is one field. */
public final class ChangedFields {
  private ChangedFields() {}

  /** Returns {@code current} with the fields that differ between {@code from} and {@code to}. */
  public static ServiceSpec apply(ServiceSpec from, ServiceSpec to, ServiceSpec current) {
    return (ServiceSpec) merge(from, to, current);
  }

  private static Message merge(Message from, Message to, Message current) {
    Message.Builder merged = current.toBuilder();
    for (FieldDescriptor field : current.getDescriptorForType().getFields()) {
      if (has(from, field) == has(to, field) && from.getField(field).equals(to.getField(field))) {
        continue;
      }
      if (field.isMapField()) {
        merged.setField(
            field, mergeEntries(entries(from, field), entries(to, field), entries(current, field)));
      } else if (isStructure(field) && current.hasField(field)) {
        mergeStructure(field, from, to, merged);
      } else if (has(to, field)) {
        merged.setField(field, to.getField(field));
      } else {
        merged.clearField(field);
      }
    }
    return merged.build();
  }

  private static void mergeStructure(
      FieldDescriptor field, Message from, Message to, Message.Builder merged) {
    Message inner =
        merge(
            (Message) from.getField(field),
            (Message) to.getField(field),
            (Message) merged.getField(field));
    boolean hasOtherSettings =
        field.getRealContainingOneof() == null && inner.getSerializedSize() > 0;
    if (to.hasField(field) || hasOtherSettings) {
      merged.setField(field, inner);
    } else {
      merged.clearField(field);
    }
  }

  private static List<Message> mergeEntries(
      Map<Object, Message> from, Map<Object, Message> to, Map<Object, Message> current) {
    current.keySet().removeIf(key -> from.containsKey(key) && !to.containsKey(key));
    to.forEach((key, entry) -> {
      if (!entry.equals(from.get(key))) {
        current.put(key, entry);
      }
    });
    return List.copyOf(current.values());
  }

  private static Map<Object, Message> entries(Message message, FieldDescriptor map) {
    FieldDescriptor key = map.getMessageType().findFieldByName("key");
    Map<Object, Message> entries = new LinkedHashMap<>();
    for (int i = 0; i < message.getRepeatedFieldCount(map); i++) {
      Message entry = (Message) message.getRepeatedField(map, i);
      entries.put(entry.getField(key), entry);
    }
    return entries;
  }

  private static boolean has(Message message, FieldDescriptor field) {
    return field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field);
  }

  /** Protobuf's well-known types, such as a duration, are single values. */
  private static boolean isStructure(FieldDescriptor field) {
    return !field.isRepeated()
        && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
        && !field.getMessageType().getFile().getPackage().equals("google.protobuf");
  }
}
