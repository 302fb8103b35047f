package dev.swarm.node;

import com.google.protobuf.ByteString;
import dev.swarm.core.pki.UnlockKeyText;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.lifecycle.GrpcFailures;
import docker.swarmkit.v1.CAGrpc;
import docker.swarmkit.v1.GetUnlockKeyRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Reads and rotates the key that unlocks managers, through this node's manager. */
final class UnlockKeyControl {
  private static final int CALL_SECONDS_MAX = 5;

  private final LocalManagerAccess manager;
  private final SwarmClient client;

  UnlockKeyControl(LocalManagerAccess manager, SwarmClient client) {
    this.manager = manager;
    this.client = client;
  }

  String current() {
    try {
      ByteString key =
          CAGrpc.newBlockingStub(manager.channel())
              .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS)
              .getUnlockKey(GetUnlockKeyRequest.getDefaultInstance())
              .getUnlockKey();
      return key.isEmpty() ? "" : UnlockKeyText.of(key.toByteArray());
    } catch (StatusRuntimeException e) {
      throw GrpcFailures.translate(e);
    }
  }

  String rotate() {
    awaitKeysStored(client.rotateUnlockKey().getMeta().getVersion().getIndex());
    return current();
  }

  void awaitKeysStored(long clusterVersion) {
    Optional<LocalManagerRunner> local = manager.runner();
    try {
      if (local.isPresent()) {
        local.get().awaitKeysStored(clusterVersion);
      }
    } catch (IOException e) {
      throw new SwarmException(
          "the swarm was updated, but %s. The manager keeps retrying: keep the previous unlock key, and run 'swarm unlock-key' to show the current key"
              .formatted(e.getMessage()),
          e);
    }
  }
}
