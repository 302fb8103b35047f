package dev.swarm.core.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import dev.swarm.core.spec.Durations;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Size limits for received protobuf messages: the bytes and element count of every field, including
 * unknown fields. Timestamps and durations must also be valid. These checks run before a message is
 * used; semantic validation follows later.
 *
 * @param textBytesMax the default limit for a string or bytes field
 * @param elementsMax the default limit for a list or map
 * @param special per-field overrides, by full field name
 */
public record Bounds(int textBytesMax, int elementsMax, Map<String, Limit> special) {
  private static final int UNKNOWN_BYTES_MAX = 16 << 10;
  private static final String V1 = "docker.swarmkit.v1.";

  /** The limits of one field: bytes per string or message, and elements per list. */
  public record Limit(int bytesMax, int elementsMax) {}

  /** The limits for nodes, which may be compromised, and for unauthenticated clients. */
  public static final Bounds OF_NODES =
      new Bounds(
          4 << 10,
          1_000,
          Map.ofEntries(
              // Truncated when read.
              text("TaskStatus.message", 4 << 20),
              text("TaskStatus.err", 4 << 20),
              list("UpdateTaskStatusRequest.updates", 1 << 20 << 3, 10_000),
              list("PortStatus.ports", 1 << 10, 65_536),
              Map.entry("dev.swarm.v1.TellTasksRequest.tasks", new Limit(4 << 10, 10_000)),
              // Stored with every node.
              text("SessionRequest.description", 128 << 10),
              text("NodeDescription.hostname", 255),
              list("EngineDescription.labels", 16 << 10, 1_000),
              list("Resources.generic", 1 << 10, 2_000),
              text("NodeTLSInfo.trust_root", 64 << 10),
              text("IssueNodeCertificateRequest.csr", 16 << 10),
              text("IssueNodeCertificateRequest.token", 256),
              text("AttachNetworkRequest.config", 64 << 10),
              // One log message may be long, and a batch has many.
              text("LogMessage.data", 2 << 20),
              // With --log-opt env, a value can be as long as Linux allows for an environment
              // variable.
              text("LogAttr.value", 128 << 10),
              list("PublishLogsMessage.messages", 4 << 20, 10_000)));

  /** The limits for authenticated API clients. Each object's own validation also applies. */
  public static final Bounds OF_PEOPLE = new Bounds(2 << 20, 20_000, Map.of());

  private static Map.Entry<String, Limit> text(String field, int bytesMax) {
    return Map.entry(V1 + field, new Limit(bytesMax, 1));
  }

  private static Map.Entry<String, Limit> list(String field, int bytesMax, int elementsMax) {
    return Map.entry(V1 + field, new Limit(bytesMax, elementsMax));
  }

  /** Returns an error message for the first field that violates a limit; empty if none does. */
  public Optional<String> problem(Message message) {
    Optional<String> unknown = unknown(message.getUnknownFields());
    if (unknown.isPresent()) {
      return unknown;
    }
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      Optional<String> problem = problem(field.getKey(), field.getValue());
      if (problem.isPresent()) {
        return problem;
      }
    }
    return Optional.empty();
  }

  /**
   * Limits unknown fields. Rejects groups, which the protocol never uses and which can nest without
   * limit.
   */
  private static Optional<String> unknown(UnknownFieldSet fields) {
    if (fields.getSerializedSize() > UNKNOWN_BYTES_MAX) {
      return Optional.of(
          "the protobuf message has %d bytes in unknown fields: at most %d are allowed"
              .formatted(fields.getSerializedSize(), UNKNOWN_BYTES_MAX));
    }
    return fields.asMap().values().stream().allMatch(field -> field.getGroupList().isEmpty())
        ? Optional.empty()
        : Optional.of(
            "the protobuf message has fields of the deprecated group type, which is not"
                + " supported");
  }

  private Optional<String> problem(FieldDescriptor field, Object value) {
    Limit limit = special.getOrDefault(field.getFullName(), usual(field));
    if (!(value instanceof List<?> elements)) {
      return problem(field, value, limit.bytesMax);
    }
    if (elements.size() > limit.elementsMax) {
      return Optional.of(
          "%s has %d elements: at most %d are allowed"
              .formatted(name(field), elements.size(), limit.elementsMax));
    }
    for (Object element : elements) {
      Optional<String> problem = problem(field, element, limit.bytesMax);
      if (problem.isPresent()) {
        return problem;
      }
    }
    return Optional.empty();
  }

  private Limit usual(FieldDescriptor field) {
    // A nested message is limited through its own fields.
    boolean nested = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
    return new Limit(nested ? Integer.MAX_VALUE : textBytesMax, elementsMax);
  }

  private Optional<String> problem(FieldDescriptor field, Object value, int bytesMax) {
    return switch (value) {
      case String text -> size(field, Excerpt.bytes(text), bytesMax);
      case ByteString bytes -> size(field, bytes.size(), bytesMax);
      case Timestamp time when !Durations.isValid(time) ->
          Optional.of(name(field) + " is not a valid timestamp");
      case Duration time when !Durations.isValid(time) ->
          Optional.of(name(field) + " is not a valid duration");
      case Message message ->
          size(field, message.getSerializedSize(), bytesMax).or(() -> nested(field, message));
      default -> Optional.empty();
    };
  }

  /**
   * Checks a nested message. Map entries are skipped, because the map field's limit covers them.
   */
  private Optional<String> nested(FieldDescriptor field, Message message) {
    return field.isMapField() ? Optional.empty() : problem(message);
  }

  private static Optional<String> size(FieldDescriptor field, long bytes, int bytesMax) {
    return bytes <= bytesMax
        ? Optional.empty()
        : Optional.of(
            "%s has %d bytes: at most %d are allowed".formatted(name(field), bytes, bytesMax));
  }

  private static String name(FieldDescriptor field) {
    return field.getName() + " of " + field.getContainingType().getName();
  }
}
