package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.BoolValue;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Int64Value;
import com.google.protobuf.Timestamp;
import dev.swarm.core.model.spec.Durations;
import java.math.BigInteger;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Converts a scalar protobuf value to and from JSON. Reads check type and range, and errors give
 * the JSON path.
 */
public record ScalarJsonConverter(
    Function<JsonValueWithPath, Object> reader,
    Function<Object, JsonNode> writer,
    Predicate<Object> emptiness)
    implements JsonValueConverter {

  private static final BigInteger UINT64_MAX = BigInteger.TWO.pow(64).subtract(BigInteger.ONE);
  private static final int PORT_MAX = 65535;

  public static final ScalarJsonConverter STRING =
      new ScalarJsonConverter(
          ScalarJsonConverter::string,
          v -> TextNode.valueOf((String) v),
          v -> ((String) v).isEmpty());

  public static final ScalarJsonConverter BOOL =
      new ScalarJsonConverter(
          ScalarJsonConverter::bool, v -> BooleanNode.valueOf((Boolean) v), v -> !(Boolean) v);

  public static final ScalarJsonConverter INT64 =
      new ScalarJsonConverter(in -> int64(in), ScalarJsonConverter::fromLong, v -> (Long) v == 0);

  /** A non-negative 64-bit integer, such as an amount of memory or CPU. */
  public static final ScalarJsonConverter AMOUNT =
      new ScalarJsonConverter(
          in -> notNegative(in, int64(in)), ScalarJsonConverter::fromLong, v -> (Long) v == 0);

  public static final ScalarJsonConverter INT32 =
      new ScalarJsonConverter(
          in -> (int) between(in, Integer.MIN_VALUE, Integer.MAX_VALUE),
          v -> LongNode.valueOf((Integer) v),
          v -> (Integer) v == 0);

  /** A count, such as retries: 0 to 2³¹-1. */
  public static final ScalarJsonConverter COUNT =
      new ScalarJsonConverter(
          in -> (int) between(in, 0, Integer.MAX_VALUE),
          v -> LongNode.valueOf((Integer) v),
          v -> (Integer) v == 0);

  public static final ScalarJsonConverter UINT32 =
      new ScalarJsonConverter(
          in -> (int) between(in, 0, 0xFFFF_FFFFL),
          v -> LongNode.valueOf(Integer.toUnsignedLong((Integer) v)),
          v -> (Integer) v == 0);

  public static final ScalarJsonConverter UINT64 =
      new ScalarJsonConverter(
          ScalarJsonConverter::uint64, ScalarJsonConverter::fromUnsignedLong, v -> (Long) v == 0);

  public static final ScalarJsonConverter PORT =
      new ScalarJsonConverter(
          in -> (int) between(in, 0, PORT_MAX),
          v -> LongNode.valueOf(Integer.toUnsignedLong((Integer) v)),
          v -> (Integer) v == 0);

  public static final ScalarJsonConverter FLOAT =
      new ScalarJsonConverter(
          ScalarJsonConverter::float32, ScalarJsonConverter::fromFloat, v -> (Float) v == 0);

  public static final ScalarJsonConverter BASE64 =
      new ScalarJsonConverter(
          ScalarJsonConverter::base64,
          ScalarJsonConverter::toBase64,
          v -> ((ByteString) v).isEmpty());

  /** A protobuf bytes field that holds text, such as PEM. */
  public static final ScalarJsonConverter TEXT =
      new ScalarJsonConverter(
          in -> ByteString.copyFromUtf8((String) string(in)),
          v -> TextNode.valueOf(((ByteString) v).toStringUtf8()),
          v -> ((ByteString) v).isEmpty());

  /** A duration in nanoseconds; 0 means unset. */
  public static final ScalarJsonConverter DURATION =
      new ScalarJsonConverter(
          in -> ApiTimeFormatter.duration((Long) notNegative(in, int64(in))),
          v -> LongNode.valueOf(ApiTimeFormatter.nanos((Duration) v)),
          v -> ApiTimeFormatter.nanos((Duration) v) == 0);

  /** A duration in nanoseconds, for which 0 differs from unset. */
  public static final ScalarJsonConverter DURATION_OR_ABSENT =
      new ScalarJsonConverter(DURATION.reader, DURATION.writer, v -> false);

  /** An RFC 3339 time. Output only, because clients cannot set an object's timestamps. */
  public static final ScalarJsonConverter TIMESTAMP =
      new ScalarJsonConverter(
          ScalarJsonConverter::timestamp,
          v -> TextNode.valueOf(ApiTimeFormatter.rfc3339((Timestamp) v)),
          v -> ((Timestamp) v).equals(Timestamp.getDefaultInstance()));

  /** A time that a client chooses. */
  static final ScalarJsonConverter REQUESTED_TIME =
      new ScalarJsonConverter(ScalarJsonConverter::time, TIMESTAMP.writer(), TIMESTAMP.emptiness());

  public static final ScalarJsonConverter BOOL_VALUE =
      new ScalarJsonConverter(
          in -> BoolValue.of((Boolean) bool(in)),
          v -> BooleanNode.valueOf(((BoolValue) v).getValue()),
          v -> false);

  public static final ScalarJsonConverter INT64_VALUE =
      new ScalarJsonConverter(
          in -> Int64Value.of(int64(in)),
          v -> LongNode.valueOf(((Int64Value) v).getValue()),
          v -> false);

  static JsonValueConverter defaultFor(FieldDescriptor field) {
    return switch (field.getType()) {
      case STRING -> STRING;
      case BOOL -> BOOL;
      case INT64 -> INT64;
      case INT32 -> INT32;
      case UINT32, FIXED32 -> UINT32;
      case UINT64, FIXED64 -> UINT64;
      case FLOAT -> FLOAT;
      case BYTES -> BASE64;
      case ENUM -> EnumJsonConverter.of(field.getEnumType());
      case MESSAGE ->
          switch (field.getMessageType().getFullName()) {
            case "google.protobuf.Duration" -> DURATION;
            case "google.protobuf.Timestamp" -> TIMESTAMP;
            case "google.protobuf.BoolValue" -> BOOL_VALUE;
            case "google.protobuf.Int64Value" -> INT64_VALUE;
            default ->
                throw new IllegalArgumentException(
                    field + " is a protobuf message field without a JSON mapping");
          };
      default ->
          throw new IllegalArgumentException(
              field + " has a protobuf type that cannot be converted to JSON");
    };
  }

  @Override
  public Object read(JsonValueWithPath in) {
    return reader.apply(in);
  }

  @Override
  public JsonNode write(Object value) {
    return writer.apply(value);
  }

  @Override
  public boolean isEmpty(Object value) {
    return emptiness.test(value);
  }

  private static Object string(JsonValueWithPath in) {
    if (!in.node().isTextual()) {
      throw in.expected("a string");
    }
    String text = in.node().textValue();
    // An unpaired surrogate has no UTF-8 encoding, so it would be corrupted in transit.
    if (text.codePoints()
        .anyMatch(c -> c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE)) {
      throw in.bad("is not valid Unicode");
    }
    return text;
  }

  private static Object timestamp(JsonValueWithPath in) {
    if (!in.reading().isResponse()) {
      throw in.bad("timestamps cannot be set in a request, because the managers assign them");
    }
    return time(in);
  }

  private static Object time(JsonValueWithPath in) {
    try {
      return Durations.toWire(Instant.parse((String) string(in)));
    } catch (DateTimeParseException e) {
      throw in.expected("a time");
    }
  }

  private static Object bool(JsonValueWithPath in) {
    if (!in.node().isBoolean()) {
      throw in.expected("true or false");
    }
    return in.node().booleanValue();
  }

  private static long int64(JsonValueWithPath in) {
    if (!in.node().isIntegralNumber()) {
      throw in.expected("a whole number");
    }
    if (!in.node().canConvertToLong()) {
      throw in.bad(in.node().asText() + " does not fit in 64 bits");
    }
    return in.node().longValue();
  }

  private static Object notNegative(JsonValueWithPath in, long value) {
    if (value < 0) {
      throw in.bad(value + " must not be negative");
    }
    return value;
  }

  private static long between(JsonValueWithPath in, long min, long max) {
    long value = int64(in);
    if (min == 0) {
      notNegative(in, value);
    }
    if (value < min || value > max) {
      throw in.bad(value + " is not between " + min + " and " + max);
    }
    return value;
  }

  private static Object uint64(JsonValueWithPath in) {
    if (!in.node().isIntegralNumber()) {
      throw in.expected("a whole number");
    }
    BigInteger value = in.node().bigIntegerValue();
    if (value.signum() < 0) {
      throw in.bad(value + " must not be negative");
    }
    if (value.compareTo(UINT64_MAX) > 0) {
      throw in.bad(value + " does not fit in 64 bits");
    }
    return value.longValue();
  }

  private static Object float32(JsonValueWithPath in) {
    if (!in.node().isNumber()) {
      throw in.expected("a number");
    }
    float value = in.node().floatValue();
    if (!Float.isFinite(value)) {
      throw in.bad("is too large");
    }
    return value;
  }

  private static Object base64(JsonValueWithPath in) {
    try {
      return ByteString.copyFrom(Base64.getDecoder().decode((String) string(in)));
    } catch (IllegalArgumentException e) {
      throw in.bad("is not base64");
    }
  }

  private static JsonNode toBase64(Object bytes) {
    return TextNode.valueOf(Base64.getEncoder().encodeToString(((ByteString) bytes).toByteArray()));
  }

  private static JsonNode fromLong(Object value) {
    return LongNode.valueOf((Long) value);
  }

  private static JsonNode fromUnsignedLong(Object value) {
    long bits = (Long) value;
    return bits >= 0
        ? LongNode.valueOf(bits)
        : BigIntegerNode.valueOf(new BigInteger(Long.toUnsignedString(bits)));
  }

  private static JsonNode fromFloat(Object value) {
    float f = (Float) value;
    // Use the shortest decimal form, so that 0.1f is 0.1 and not 0.10000000149.
    return f == Math.rint(f) && Math.abs(f) < Integer.MAX_VALUE
        ? LongNode.valueOf((long) f)
        : DoubleNode.valueOf(Double.parseDouble(Float.toString(f)));
  }
}
