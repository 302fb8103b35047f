package dev.swarm.manager.rpc.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import io.grpc.Status;
import java.io.IOException;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the mapping of rejections to gRPC status codes, which Docker clients rely on. */
class RepliesTest {
  private static final Map<Rejection.Kind, Status.Code> CODES =
      new EnumMap<>(
          Map.of(
              Rejection.Kind.INVALID,
              Status.Code.INVALID_ARGUMENT,
              Rejection.Kind.NOT_FOUND,
              Status.Code.NOT_FOUND,
              Rejection.Kind.ALREADY_EXISTS,
              Status.Code.ALREADY_EXISTS,
              Rejection.Kind.STALE,
              Status.Code.ABORTED,
              Rejection.Kind.FAILED_PRECONDITION,
              Status.Code.FAILED_PRECONDITION,
              Rejection.Kind.PERMISSION_DENIED,
              Status.Code.PERMISSION_DENIED,
              Rejection.Kind.UNAVAILABLE,
              Status.Code.UNAVAILABLE,
              Rejection.Kind.UNIMPLEMENTED,
              Status.Code.UNIMPLEMENTED,
              Rejection.Kind.DATA_LOSS,
              Status.Code.DATA_LOSS));

  @ParameterizedTest
  @EnumSource
  void rejectionKeepsItsStatusCodeAndMessageWhenWrappedInExceptions(Rejection.Kind kind) {
    Rejection rejection = new Rejection(kind, "because");
    RejectedException thrown = new RejectedException(rejection);
    for (Status status :
        new Status[] {
          Replies.status(rejection),
          Replies.status(thrown),
          Replies.status(new CompletionException(thrown))
        }) {
      assertEquals(CODES.get(kind), status.getCode());
      assertEquals("because", status.getDescription());
    }
  }

  @Test
  void rejectionKindsHaveDistinctStatusCodes() {
    assertEquals(EnumSet.allOf(Rejection.Kind.class), CODES.keySet());
    assertEquals(CODES.size(), EnumSet.copyOf(CODES.values()).size());
  }

  /** After any other failure the outcome is unknown, and the details must not reach the client. */
  @Test
  void otherFailuresMapToUnknownWithoutLeakingDetails() {
    for (Throwable failure :
        new Throwable[] {
          new IOException("/secret/path"),
          new CompletionException(new IOException("/secret/path")),
          new CompletionException("/secret/path", null)
        }) {
      Status status = Replies.status(failure);
      assertEquals(Status.Code.UNKNOWN, status.getCode());
      assertFalse(String.valueOf(status.getDescription()).contains("/secret/path"));
    }
  }
}
