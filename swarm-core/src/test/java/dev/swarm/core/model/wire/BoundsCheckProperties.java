package dev.swarm.core.model.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.DescriptorProtos.SourceCodeInfo;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import dev.swarm.core.model.spec.Durations;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.SessionRequest;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Compares the scan of serialized messages with a simple check that uses reflection. */
class BoundsCheckProperties {
  private static final int UNKNOWN_BYTES_MAX = 16 << 10;
  private static final Bounds BOUNDS =
      new Bounds(
          8,
          2,
          Map.of(
              "docker.swarmkit.v1.UpdateTaskStatusRequest.updates", new Bounds.Limit(60, 3),
              "docker.swarmkit.v1.Annotations.labels", new Bounds.Limit(14, 2)));

  /** The last type has packed lists. */
  private static final List<Message> TYPES =
      List.of(
          UpdateTaskStatusRequest.getDefaultInstance(),
          SessionRequest.getDefaultInstance(),
          ServiceSpec.getDefaultInstance(),
          SourceCodeInfo.getDefaultInstance());

  @Property(tries = 2000)
  void limitCheckOnSerializedMessagesAgreesWithAReflectionBasedCheck(@ForAll long seed)
      throws IOException {
    Message message = message(seed);
    assertEquals(isWithinLimits(message), BOUNDS.problem(message).isEmpty(), message::toString);
  }

  @Example
  void largeChunksKeepTheLimitsOfTheirFieldAndOfUnknownFields() {
    Bounds bounds = new Bounds(100_000, 1, Map.of());
    BytesValue chunk = BytesValue.of(ByteString.copyFrom(new byte[100_000]));
    assertTrue(bounds.problem(chunk).isEmpty());
    assertTrue(bounds.problem(BytesValue.of(ByteString.copyFrom(new byte[100_001]))).isPresent());
    assertTrue(bounds.problem(StringValue.of("é".repeat(50_001))).isPresent());
    UnknownFieldSet unknown =
        UnknownFieldSet.newBuilder()
            .addField(
                9, UnknownFieldSet.Field.newBuilder().addLengthDelimited(chunk.getValue()).build())
            .build();
    assertTrue(bounds.problem(chunk.toBuilder().setUnknownFields(unknown).build()).isPresent());
  }

  @Example
  void generatorProducesBothValidAndInvalidMessages() throws IOException {
    int valid = 0;
    for (long seed = 0; seed < 400; seed++) {
      valid += isWithinLimits(message(seed * 7919)) ? 1 : 0;
    }
    assertTrue(valid > 40 && valid < 360, "valid: " + valid);
  }

  private static Message message(long seed) throws IOException {
    Random random = new Random(seed);
    Message type = TYPES.get(Math.floorMod(seed, TYPES.size()));
    // Parsing merges duplicate map keys, as it does for every received message.
    return type.getParserForType().parseFrom(fill(type.newBuilderForType(), random).toByteString());
  }

  private static Message fill(Message.Builder message, Random random) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (random.nextInt(3) == 0) {
        continue;
      }
      if (field.isRepeated()) {
        for (int left = rarely(random) ? 3 : random.nextInt(3); left > 0; left--) {
          message.addRepeatedField(field, value(message, field, random));
        }
      } else {
        message.setField(field, value(message, field, random));
      }
    }
    if (rarely(random)) {
      UnknownFieldSet.Field.Builder unknown = UnknownFieldSet.Field.newBuilder().addFixed32(1);
      if (random.nextBoolean()) {
        int size = UNKNOWN_BYTES_MAX - 12 + random.nextInt(6);
        unknown.addLengthDelimited(ByteString.copyFrom(new byte[size]));
      } else if (random.nextBoolean()) {
        unknown.addGroup(UnknownFieldSet.getDefaultInstance());
      }
      message.setUnknownFields(UnknownFieldSet.newBuilder().addField(500, unknown.build()).build());
    }
    return message.build();
  }

  private static Object value(Message.Builder owner, FieldDescriptor field, Random random) {
    return switch (field.getJavaType()) {
      case INT -> rarely(random) ? -1 : random.nextInt(300);
      case LONG -> rarely(random) ? Long.MAX_VALUE : (long) random.nextInt(300);
      case FLOAT -> random.nextFloat();
      case DOUBLE -> random.nextDouble();
      case BOOLEAN -> random.nextBoolean();
      case STRING -> "é".repeat(rarely(random) ? 5 : random.nextInt(5));
      case BYTE_STRING -> ByteString.copyFrom(new byte[rarely(random) ? 9 : 8]);
      case ENUM -> field.getEnumType().getValues().getLast();
      case MESSAGE -> fill(owner.newBuilderForField(field), random);
    };
  }

  private static boolean rarely(Random random) {
    return random.nextInt(25) == 0;
  }

  private static boolean isWithinLimits(Message message) {
    UnknownFieldSet unknown = message.getUnknownFields();
    return unknown.getSerializedSize() <= UNKNOWN_BYTES_MAX
        && unknown.asMap().values().stream().allMatch(field -> field.getGroupList().isEmpty())
        && message.getAllFields().entrySet().stream()
            .allMatch(field -> isWithinLimits(field.getKey(), field.getValue()));
  }

  private static boolean isWithinLimits(FieldDescriptor field, Object value) {
    boolean nested = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
    Bounds.Limit usual =
        new Bounds.Limit(nested ? Integer.MAX_VALUE : BOUNDS.textBytesMax, BOUNDS.elementsMax);
    Bounds.Limit limit = BOUNDS.special.getOrDefault(field.getFullName(), usual);
    return switch (value) {
      case List<?> list ->
          list.size() <= limit.elementsMax()
              && list.stream().allMatch(element -> isWithinLimits(field, element));
      case String text -> text.getBytes(StandardCharsets.UTF_8).length <= limit.bytesMax();
      case ByteString bytes -> bytes.size() <= limit.bytesMax();
      case Timestamp time when !Durations.isValid(time) -> false;
      case Duration time when !Durations.isValid(time) -> false;
      case Message message ->
          message.getSerializedSize() <= limit.bytesMax()
              && (field.isMapField() || isWithinLimits(message));
      default -> true;
    };
  }
}
