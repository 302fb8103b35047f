package dev.swarm.manager.operation.volume;

import dev.swarm.core.api.EventLoop;
import dev.swarm.host.VolumeStream;
import dev.swarm.manager.rpc.stream.StreamPeer;
import dev.swarm.v1.VolumeFrame;
import io.grpc.Status;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The leader's end of its stream with one client or agent. */
final class PeerStream {
  final VolumeStream frames;
  private final EventLoop events;
  private volatile @Nullable StreamPeer<VolumeFrame> peer;

  PeerStream(EventLoop events, String errorPrefix) {
    this.events = events;
    frames = new VolumeStream(frame -> events.execute(() -> write(frame)), errorPrefix);
  }

  /** Must be called before the first frame is sent. */
  void connect(StreamPeer<VolumeFrame> connected) {
    peer = connected;
  }

  private void write(VolumeFrame frame) {
    Objects.requireNonNull(peer).send(frame);
  }

  /** Ends the call, after the frames that were sent. */
  void close(Status status) {
    frames.closed(Objects.requireNonNullElse(status.getDescription(), "the transfer has ended"));
    events.execute(() -> {
      if (peer != null) {
        peer.close(status);
      }
    });
  }
}
