package dev.swarm.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class WireMarkerTest {
  @ParameterizedTest
  @EnumSource
  void aReleasedVersionsMessageHasOnlyItsOwnMarker(WireMarker marker) {
    String message =
        switch (marker) {
          case CANARY -> "canary; replaces a task: completed";
          case VOLUME_LEFT_BEHIND -> "rebalanced; volume canary stayed behind on node a";
          case NON_ZERO_EXIT -> "task: non-zero exit (1)";
          case ADOPTION_HINT -> "run 'swarm adopt --check' to take over that swarm";
          case FOREIGN_ADDRESS -> "this node advertises the address 192.0.2.7, which its machine";
          case NETWORK_USED_BY_TASK -> "network 'back' is in use by task t1";
          case SECRET_USED_BY_VOLUME -> "secret 'token' is in use by cluster volume data";
          case VOLUME_USED_BY_SERVICE -> "cluster volume data is in use by service db";
          case DEMOTION_UNFINISHED ->
              "node a is a cluster manager, because its demotion has not finished: try again later";
          case INCOMPLETE_LOGS ->
              "warning: incomplete log stream. some logs could not be retrieved";
          case UNKNOWN_GRPC_METHOD -> "unknown gRPC method a/b";
        };
    assertEquals(
        List.of(marker),
        Stream.of(WireMarker.values()).filter(each -> each.isIn(message)).toList());
  }
}
