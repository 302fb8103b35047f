package dev.swarm.core.auth.permission;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** A list of protobuf fields. A field that a later version adds is not in it. */
public final class FieldList {
  private final Map<String, Set<String>> fields = new HashMap<>();

  /** Parses entries such as {@code Mount.TmpfsOptions: size_bytes mode;}, without packages. */
  public FieldList(String text) {
    for (String entry : text.strip().split(";")) {
      List<String> words = List.of(entry.strip().split(":?\\s+"));
      fields.put(words.getFirst(), Set.copyOf(words.subList(1, words.size())));
    }
  }

  public boolean has(FieldDescriptor field) {
    return fields.getOrDefault(name(field.getContainingType()), Set.of()).contains(field.getName());
  }

  public static String name(Descriptor type) {
    return type.getFullName().substring(type.getFile().getPackage().length() + 1);
  }

  /** Returns the messages in a field's value; none for a map or a scalar. */
  static List<Message> messages(FieldDescriptor field, Object value) {
    if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE || field.isMapField()) {
      return List.of();
    }
    return value instanceof List<?> all
        ? all.stream().map(Message.class::cast).toList()
        : List.of((Message) value);
  }

  /** Returns the paths of the fields that are set in {@code message} and are not in the list. */
  Stream<String> others(Message message) {
    return Stream.concat(
        message.getAllFields().entrySet().stream()
            .flatMap(set -> others(set.getKey(), set.getValue())),
        // A newer worker might act on a field that this manager does not know.
        message.getUnknownFields().asMap().keySet().stream().map(number -> "#" + number));
  }

  private Stream<String> others(FieldDescriptor field, Object value) {
    return has(field)
        ? messages(field, value).stream()
            .flatMap(this::others)
            .map(path -> field.getName() + "." + path)
        : Stream.of(field.getName());
  }
}
