package dev.swarm.core.model.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.WireFormat;
import dev.swarm.core.model.spec.Durations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks one message against {@link Bounds}. It serializes the message and scans the bytes, which
 * is several times faster than protobuf's reflection. In these bytes the elements of a list are
 * adjacent, even if the sender scattered them.
 */
final class BoundsCheck {
  private static final int UNKNOWN_BYTES_MAX = 16 << 10;
  private static final int CHUNK_BYTES_MIN = 16 << 10;

  /** Tags below this one fit one byte, which schemas give to their frequent fields. */
  private static final int FREQUENT_TAGS = 128;

  private final Bounds bounds;
  private final byte[] bytes;
  private final CodedInputStream in;

  /** What applies to a field. Asking its descriptor for each value would double the time. */
  record Rule(
      FieldDescriptor field,
      boolean packed,
      @Nullable Descriptor nested,
      int bytesMax,
      int elementsMax) {}

  private BoundsCheck(Bounds bounds, byte[] bytes) {
    this.bounds = bounds;
    this.bytes = bytes;
    in = CodedInputStream.newInstance(bytes);
  }

  /** Returns an error message for the first field that violates a limit; empty if none does. */
  static Optional<String> problem(Bounds bounds, Message message) {
    if (isValidChunk(bounds, message)) {
      return Optional.empty();
    }
    try {
      return new BoundsCheck(bounds, message.toByteArray()).fields(message.getDescriptorForType());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read a protobuf message that was just serialized", e);
    }
  }

  /** Accepts a large message that has only scalar fields, without copying its data. */
  private static boolean isValidChunk(Bounds bounds, Message message) {
    if (message.getSerializedSize() < CHUNK_BYTES_MIN
        || message.getUnknownFields().getSerializedSize() > 0) {
      return false;
    }
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      Bounds.Limit limit = bounds.special.get(field.getKey().getFullName());
      int bytesMax = limit == null ? bounds.textBytesMax : limit.bytesMax();
      boolean valid =
          switch (field.getValue()) {
            case ByteString data -> data.size() <= bytesMax;
            case String text -> ByteString.copyFromUtf8(text).size() <= bytesMax;
            case Object other -> other instanceof Number || other instanceof Boolean;
          };
      if (!valid) {
        return false;
      }
    }
    return true;
  }

  private Optional<String> fields(Descriptor type) throws IOException {
    int start = in.getTotalBytesRead();
    @Nullable Rule[] seen = bounds.rules.computeIfAbsent(type, key -> new Rule[FREQUENT_TAGS]);
    for (int tag = in.readTag(); tag != 0; ) {
      Rule rule = rule(type, tag, seen);
      if (rule == null) {
        return unknownFields(tag, start);
      }
      FieldDescriptor field = rule.field();
      int elements = 0;
      for (int first = tag; tag == first; tag = in.readTag()) {
        if (rule.packed()) {
          elements += packedElements(field);
        } else {
          elements++;
          Optional<String> problem = value(rule, tag);
          if (problem.isPresent()) {
            return problem;
          }
        }
        start = in.getTotalBytesRead();
      }
      if (elements > rule.elementsMax() && field.isRepeated()) {
        return Optional.of(
            "%s has %d elements: at most %d are allowed"
                .formatted(name(field), elements, rule.elementsMax()));
      }
    }
    return Optional.empty();
  }

  private @Nullable Rule rule(Descriptor type, int tag, @Nullable Rule[] seen) {
    if (tag < 0 || tag >= seen.length) {
      return rule(type, tag);
    }
    if (seen[tag] == null) {
      seen[tag] = rule(type, tag);
    }
    return seen[tag];
  }

  private @Nullable Rule rule(Descriptor type, int tag) {
    FieldDescriptor field = known(type, tag);
    if (field == null) {
      return null;
    }
    Bounds.Limit limit = bounds.special.get(field.getFullName());
    // Map keys and values are not checked separately. An entry has a size limit only if its map
    // field has an override in Bounds.
    return new Rule(
        field,
        field.isPackable() && isDelimited(tag),
        isMessage(field) && !field.isMapField() ? field.getMessageType() : null,
        limit == null ? usualBytesMax(field) : limit.bytesMax(),
        limit == null ? bounds.elementsMax : limit.elementsMax());
  }

  /** Returns null for an unknown field, which includes a known number with the wrong wire type. */
  private static @Nullable FieldDescriptor known(Descriptor type, int tag) {
    FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
    return field != null
            && (WireFormat.getTagWireType(tag) == field.getLiteType().getWireType()
                || (field.isPackable() && isDelimited(tag)))
        ? field
        : null;
  }

  private static boolean isDelimited(int tag) {
    return WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
  }

  /** A nested message has no default size limit; its fields do. */
  private int usualBytesMax(FieldDescriptor field) {
    return isMessage(field) ? Integer.MAX_VALUE : bounds.textBytesMax;
  }

  private static boolean isMessage(FieldDescriptor field) {
    return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
  }

  /**
   * Limits the unknown fields, which come last in a message. Rejects groups, which the protocol
   * never uses and which can nest without limit.
   *
   * @param start the position of {@code firstTag}
   */
  private Optional<String> unknownFields(int firstTag, int start) throws IOException {
    int left = in.getBytesUntilLimit();
    int size = (left < 0 ? bytes.length : in.getTotalBytesRead() + left) - start;
    if (size > UNKNOWN_BYTES_MAX) {
      return Optional.of(
          "the protobuf message has %d bytes in unknown fields: at most %d are allowed"
              .formatted(size, UNKNOWN_BYTES_MAX));
    }
    for (int tag = firstTag; tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP) {
        return Optional.of(
            "the protobuf message has fields of the deprecated group type, which is not supported");
      }
      in.skipField(tag);
    }
    return Optional.empty();
  }

  private int packedElements(FieldDescriptor field) throws IOException {
    int elementTag = field.getNumber() << 3 | field.getLiteType().getWireType();
    int outer = in.pushLimit(in.readRawVarint32());
    int elements = 0;
    for (; !in.isAtEnd(); elements++) {
      in.skipField(elementTag);
    }
    in.popLimit(outer);
    return elements;
  }

  private Optional<String> value(Rule rule, int tag) throws IOException {
    FieldDescriptor field = rule.field();
    if (!isDelimited(tag)) {
      in.skipField(tag);
      return Optional.empty();
    }
    int size = in.readRawVarint32();
    if (size > rule.bytesMax()) {
      return Optional.of(
          "%s has %d bytes: at most %d are allowed".formatted(name(field), size, rule.bytesMax()));
    }
    Descriptor type = rule.nested();
    if (type == null) {
      in.skipRawBytes(size);
      return Optional.empty();
    }

    int at = in.getTotalBytesRead();
    if (type == Timestamp.getDescriptor()
        && !Durations.isValid(Timestamp.parser().parseFrom(bytes, at, size))) {
      return Optional.of(name(field) + " is not a valid timestamp");
    }
    if (type == Duration.getDescriptor()
        && !Durations.isValid(Duration.parser().parseFrom(bytes, at, size))) {
      return Optional.of(name(field) + " is not a valid duration");
    }
    int outer = in.pushLimit(size);
    Optional<String> problem = fields(type);
    in.popLimit(outer);
    return problem;
  }

  private static String name(FieldDescriptor field) {
    return field.getName() + " of " + field.getContainingType().getName();
  }
}
