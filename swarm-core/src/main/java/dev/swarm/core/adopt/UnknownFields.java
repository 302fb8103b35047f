package dev.swarm.core.adopt;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the fields and enum values that a newer Docker Engine added to a message. */
final class UnknownFields {
  private UnknownFields() {}

  /** Names the first unknown field or value, such as {@code field 31 of ContainerSpec}. */
  static Optional<String> first(Message message) {
    if (!message.getUnknownFields().isEmpty()) {
      int number = Collections.min(message.getUnknownFields().asMap().keySet());
      return Optional.of(
          "field %d of %s".formatted(number, message.getDescriptorForType().getName()));
    }
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      List<?> values = field.getValue() instanceof List<?> list ? list : List.of(field.getValue());
      for (Object value : values) {
        Optional<String> unknown = inValue(value);
        if (unknown.isPresent()) {
          return unknown;
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<String> inValue(Object value) {
    if (value instanceof EnumValueDescriptor constant
        && constant.getType().findValueByNumber(constant.getNumber()) == null) {
      return Optional.of(
          "value %d of %s".formatted(constant.getNumber(), constant.getType().getName()));
    }
    return value instanceof Message nested ? first(nested) : Optional.empty();
  }
}
