package dev.swarm.manager.operation.image;

import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.base.io.ReplicatedLog.Peer;
import dev.swarm.v1.BlobChunk;
import dev.swarm.v1.GetBlobRequest;
import dev.swarm.v1.ImageReplicasGrpc;
import dev.swarm.v1.ImageReplicasGrpc.ImageReplicasBlockingStub;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Calls the other managers about their copies of pushed images. Calls block. Thread-safe. */
final class ImagePeers {
  /** A manager may have to verify a large blob before it returns the first chunk. */
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

  private final ReplicatedLog log;
  private final String self;
  private final Function<Peer, ManagedChannel> dial;
  private final Map<Peer, ManagedChannel> channels = new HashMap<>(); // guarded by this
  private boolean closed; // guarded by this
  private volatile String lastSource = "";

  ImagePeers(ReplicatedLog log, String self, Function<Peer, ManagedChannel> dial) {
    this.log = log;
    this.self = self;
    this.dial = dial;
  }

  String self() {
    return self;
  }

  List<Peer> others() {
    return log.peers().stream().filter(peer -> !peer.id().equals(self)).toList();
  }

  /** Meaningful only on the leader. */
  List<Peer> reachable() {
    return others().stream().filter(peer -> log.reachable(peer.id())).toList();
  }

  synchronized ImageReplicasBlockingStub stub(Peer peer, Duration timeout) {
    if (closed) {
      throw Status.UNAVAILABLE
          .withDescription("the manager has been shut down")
          .asRuntimeException();
    }
    // A failed channel would reject calls until its backoff ends, even if the manager is back.
    ManagedChannel old = channels.get(peer);
    if (old != null && old.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channels.remove(peer);
      old.shutdown();
    }
    return ImageReplicasGrpc.newBlockingStub(channels.computeIfAbsent(peer, dial))
        .withDeadlineAfter(timeout);
  }

  /** Reads a chunk from any manager that has the blob. */
  BlobChunk read(GetBlobRequest request) throws IOException {
    String leader = log.leadership().leaderId();
    String last = request.getOffset() == 0 ? "" : lastSource;
    List<Peer> likelyFirst =
        others().stream()
            .sorted(
                Comparator.comparing((Peer peer) -> !peer.id().equals(last))
                    .thenComparing(peer -> !peer.id().equals(leader))
                    .thenComparing(peer -> !log.reachable(peer.id())))
            .toList();
    boolean allAnswered = true;
    for (Peer peer : likelyFirst) {
      try {
        BlobChunk chunk = stub(peer, READ_TIMEOUT).getStoredBlob(request);
        lastSource = peer.id();
        return chunk;
      } catch (StatusRuntimeException e) {
        allAnswered &= e.getStatus().getCode() == Status.Code.NOT_FOUND;
      }
    }
    throw new IOException(
        "no %smanager has the image's data: push the image again"
            .formatted(allAnswered ? "" : "reachable "));
  }

  /** Closes the connections after their current calls. A later call connects again. */
  synchronized void disconnect() {
    channels.values().forEach(ManagedChannel::shutdown);
    channels.clear();
  }

  synchronized void close() {
    closed = true;
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
