package dev.swarm.manager;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Generates invalid variants of a protobuf message: each nested field in turn is oversized,
 * repeated too often, out of range or missing.
 */
final class InvalidFieldGenerator {
  private static final int DEPTH_MAX = 8;
  private static final int TOO_MANY = 30_000;
  private static final String TOO_LONG = "x".repeat(3 << 20);

  private final Message base;
  private final Predicate<FieldDescriptor> oversize;
  private final BiConsumer<String, Message> attack;

  private InvalidFieldGenerator(
      Message base, Predicate<FieldDescriptor> oversize, BiConsumer<String, Message> attack) {
    this.base = base;
    this.oversize = oversize;
    this.attack = attack;
  }

  /**
   * @param oversize asked at each occurrence of a field, whether to exceed its size limits there
   * @param attack receives a description of each variant, and the variant
   */
  static void on(
      Message base, Predicate<FieldDescriptor> oversize, BiConsumer<String, Message> attack) {
    new InvalidFieldGenerator(base, oversize, attack)
        .descend(List.of(), base.getDescriptorForType());
  }

  private void descend(List<FieldDescriptor> path, Descriptor type) {
    for (FieldDescriptor field : type.getFields()) {
      List<FieldDescriptor> deeper = new ArrayList<>(path);
      deeper.add(field);
      for (Object value : values(field)) {
        attack(deeper, "an odd value", at -> put(at, field, value));
      }
      if (oversize.test(field)) {
        exceedLimits(deeper, field);
      }
      if (field.hasPresence()) {
        attack(deeper, "none", at -> at.clearField(field));
      }
      boolean nested = field.getJavaType() == JavaType.MESSAGE && !field.isMapField();
      if (nested && path.size() < DEPTH_MAX) {
        descend(deeper, field.getMessageType());
      }
    }
  }

  private void exceedLimits(List<FieldDescriptor> path, FieldDescriptor field) {
    if (field.getJavaType() == JavaType.STRING) {
      attack(path, "too long", at -> put(at, field, TOO_LONG));
    } else if (field.getJavaType() == JavaType.BYTE_STRING) {
      attack(path, "too long", at -> put(at, field, ByteString.copyFrom(new byte[3 << 20])));
    }
    if (field.isMapField()) {
      attack(path, "too many", at -> many(at, field));
    } else if (field.isRepeated()) {
      attack(path, "too many", at -> fill(at, field));
    }
  }

  private static void put(Message.Builder at, FieldDescriptor field, Object value) {
    if (field.isRepeated()) {
      at.addRepeatedField(field, value);
    } else {
      at.setField(field, value);
    }
  }

  private interface Edit {
    void on(Message.Builder at);
  }

  private void attack(List<FieldDescriptor> path, String what, Edit edit) {
    Message.Builder root = base.toBuilder();
    Message.Builder at = root;
    for (FieldDescriptor field : path.subList(0, path.size() - 1)) {
      if (field.isRepeated()) {
        if (at.getRepeatedFieldCount(field) == 0) {
          at.addRepeatedField(field, at.newBuilderForField(field).build());
        }
        at = at.getRepeatedFieldBuilder(field, 0);
      } else {
        at = at.getFieldBuilder(field);
      }
    }
    edit.on(at);
    String where =
        path.stream().map(FieldDescriptor::getName).reduce((a, b) -> a + "." + b).orElse("");
    attack.accept(where + ": " + what, root.build());
  }

  private static void fill(Message.Builder at, FieldDescriptor field) {
    Object element =
        field.getJavaType() == JavaType.MESSAGE
            ? at.newBuilderForField(field).build()
            : values(field).getLast();
    for (int i = 0; i < TOO_MANY; i++) {
      at.addRepeatedField(field, element);
    }
  }

  private static void many(Message.Builder at, FieldDescriptor field) {
    FieldDescriptor key = field.getMessageType().findFieldByNumber(1);
    for (int i = 0; i < TOO_MANY; i++) {
      Message.Builder entry = at.newBuilderForField(field);
      at.addRepeatedField(
          field,
          key.getJavaType() == JavaType.STRING
              ? entry.setField(key, "k" + i).build()
              : entry.build());
    }
  }

  /** Returns extreme values for the field's type. The last one is small enough to repeat. */
  private static List<?> values(FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case INT -> List.of(Integer.MIN_VALUE, -1, 0, Integer.MAX_VALUE);
      case LONG ->
          List.of(Long.MIN_VALUE, -1L, 0L, 31_556_889_864_403_199L, Long.MAX_VALUE, 1L << 32);
      case FLOAT -> List.of(Float.NaN, Float.NEGATIVE_INFINITY, -1f, Float.MAX_VALUE);
      case DOUBLE -> List.of(Double.NaN, Double.NEGATIVE_INFINITY, -1.0, Double.MAX_VALUE);
      case BOOLEAN -> List.of(true, false);
      case STRING -> List.of("\u0000\u001b[2J\n'\"{{", "é".repeat(100_000), "", "a/../b");
      case BYTE_STRING -> List.of(ByteString.EMPTY, ByteString.copyFromUtf8("-----BEGIN"));
      case ENUM -> List.of(field.getEnumType().findValueByNumberCreatingIfUnknown(9999));
      case MESSAGE -> List.of();
    };
  }
}
