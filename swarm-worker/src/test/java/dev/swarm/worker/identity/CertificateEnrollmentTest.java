package dev.swarm.worker.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.Status;
import java.net.ConnectException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CertificateEnrollmentTest {
  private static JoinException failure(Status status) throws InterruptedException {
    return CertificateEnrollment.refusal(status.asRuntimeException());
  }

  @Test
  void localFailureNamesItsCauseAndDoesNotBlameTheManager() throws InterruptedException {
    JoinException failure = failure(Status.UNKNOWN.withCause(new IllegalStateException("no DNS")));

    assertEquals(
        "the request failed on this node: UNKNOWN: java.lang.IllegalStateException: no DNS",
        failure.getMessage());
    assertEquals(JoinException.Kind.LOCAL, failure.kind());
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "INTERNAL", "CANCELLED"})
  void missingClassIsNotRetried(Status.Code code) throws InterruptedException {
    Throwable cause = new RuntimeException(new NoClassDefFoundError("io/netty/Gone"));
    JoinException failure = failure(code.toStatus().withDescription("failed").withCause(cause));

    assertEquals(
        "the request failed on this node: failed: java.lang.NoClassDefFoundError: io/netty/Gone",
        failure.getMessage());
    assertFalse(failure.kind().mayPass());
  }

  @Test
  void statusThatGrpcItselfMayProduceDoesNotBlameTheManager() throws InterruptedException {
    assertEquals(
        "the request failed: Could not find policy 'pick_first'",
        failure(Status.INTERNAL.withDescription("Could not find policy 'pick_first'"))
            .getMessage());
  }

  @Test
  void refusalWithoutTextNamesItsCode() throws InterruptedException {
    assertEquals(
        "the manager refused the request: PERMISSION_DENIED",
        failure(Status.PERMISSION_DENIED).getMessage());
  }

  @Test
  void refusedConnectionIsRetried() throws InterruptedException {
    JoinException failure = failure(Status.UNAVAILABLE.withCause(new ConnectException("refused")));

    assertEquals("the manager cannot be reached: refused", failure.getMessage());
    assertEquals(JoinException.Kind.UNREACHABLE, failure.kind());
  }
}
