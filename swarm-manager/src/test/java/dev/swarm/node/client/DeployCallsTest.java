package dev.swarm.node.client;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.v1.DeployRequest;
import dev.swarm.worker.api.PermissionDeniedException;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DeployCallsTest {
  private static Deadline firstDeadline(int bytes, Duration timeout) {
    List<Deadline> deadlines = new ArrayList<>();
    Channel manager =
        new Channel() {
          @Override
          public <Q, R> ClientCall<Q, R> newCall(
              MethodDescriptor<Q, R> method, CallOptions options) {
            deadlines.add(options.getDeadline());
            throw Status.PERMISSION_DENIED.asRuntimeException();
          }

          @Override
          public String authority() {
            return "manager";
          }
        };
    DeployCalls calls = new DeployCalls(new RetryingManagerConnection(() -> manager, timeout));
    DeployRequest request = DeployRequest.newBuilder().setId("x".repeat(bytes)).build();
    assertThrows(PermissionDeniedException.class, () -> calls.deploy(request));
    return deadlines.getFirst();
  }

  private static Deadline in(int seconds) {
    return Deadline.after(seconds, TimeUnit.SECONDS);
  }

  @Test
  void largeDeployGetsTimeToUploadBeforeItIsRetried() {
    assertTrue(in(40).isBefore(firstDeadline(10 << 20, Duration.ofHours(1))));
  }

  @Test
  void smallDeployIsRetriedSoon() {
    assertTrue(firstDeadline(100, Duration.ofHours(1)).isBefore(in(11)));
  }

  @Test
  void clientTimeoutLimitsALargeDeploy() {
    assertTrue(firstDeadline(10 << 20, Duration.ofSeconds(20)).isBefore(in(21)));
  }
}
