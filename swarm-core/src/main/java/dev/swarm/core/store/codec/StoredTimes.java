package dev.swarm.core.store.codec;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.log.v1.ManagerCertificate;
import dev.swarm.log.v1.NodeRecord;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.ScheduleStatus;
import docker.swarmkit.v1.BlacklistedCertificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;

/**
 * Finds the times in a Raft snapshot's records: each {@link Timestamp}, and each field whose name
 * ends in {@code _epoch_millis}.
 */
final class StoredTimes {
  /** No change of the clock alters the dates in signed certificates, or the times of a schedule. */
  private static final Set<FieldDescriptor> FIXED =
      Set.of(
          NodeRecord.getDescriptor()
              .findFieldByNumber(NodeRecord.CERTIFICATES_UNTIL_EPOCH_MILLIS_FIELD_NUMBER),
          ManagerCertificate.getDescriptor()
              .findFieldByNumber(ManagerCertificate.UNTIL_EPOCH_MILLIS_FIELD_NUMBER),
          BlacklistedCertificate.getDescriptor()
              .findFieldByNumber(BlacklistedCertificate.EXPIRY_FIELD_NUMBER),
          JobRun.getDescriptor().findFieldByNumber(JobRun.SCHEDULED_AT_FIELD_NUMBER),
          ScheduleStatus.getDescriptor().findFieldByNumber(ScheduleStatus.USED_FIELD_NUMBER));

  private StoredTimes() {}

  /** Returns {@code message} with each time, in epoch milliseconds, passed through {@code move}. */
  static Message map(Message message, LongUnaryOperator move) {
    if (message instanceof Timestamp timestamp) {
      Instant time = Durations.toJava(timestamp);
      long millis = time.toEpochMilli();
      long by = move.applyAsLong(millis) - millis;
      return by == 0 ? message : Durations.toWire(time.plusMillis(by));
    }
    Message.Builder moved = message.toBuilder();
    message
        .getAllFields()
        .forEach((field, value) -> {
          Object next = FIXED.contains(field) ? value : map(field, value, move);
          if (!next.equals(value)) {
            moved.setField(field, next);
          }
        });
    return moved.build();
  }

  private static Object map(FieldDescriptor field, Object value, LongUnaryOperator move) {
    return switch (value) {
      case List<?> values -> values.stream().map(each -> map(field, each, move)).toList();
      case Message message -> map(message, move);
      case Long millis when field.getName().endsWith("_epoch_millis") -> move.applyAsLong(millis);
      default -> value;
    };
  }
}
