package dev.swarm.worker.network.gossip;

import dev.swarm.core.network.gossip.Keyring;
import dev.swarm.core.network.gossip.MalformedException;
import dev.swarm.core.network.gossip.Message;
import dev.swarm.core.network.gossip.MessageCodec;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Reads and writes encrypted gossip messages on TCP, and limits the memory that concurrent reads
 * use.
 */
final class GossipStreamCodec {
  private static final int BUFFERED_BYTES_MAX = 2 * MessageCodec.BYTES_MAX;

  private final Semaphore bytes = new Semaphore(BUFFERED_BYTES_MAX);
  private final Supplier<byte[]> nonces;

  GossipStreamCodec(Supplier<byte[]> nonces) {
    this.nonces = nonces;
  }

  /** Reads one gossip message; empty if its type is unknown. */
  Optional<Message> read(InputStream in, Keyring keys) throws IOException, MalformedException {
    byte[] head = in.readNBytes(Keyring.STREAM_HEAD_BYTES);
    if (head.length < Keyring.STREAM_HEAD_BYTES) {
      throw new EOFException(
          "the gossip peer closed the connection before sending a message header");
    }
    int length = Keyring.streamLength(head);
    if (!bytes.tryAcquire(length)) {
      throw new IOException(
          "rejected a gossip message: this node is already receiving the maximum amount of gossip"
              + " data");
    }
    try {
      byte[] encrypted = in.readNBytes(length);
      if (encrypted.length < length) {
        throw new EOFException("the gossip peer closed the connection in the middle of a message");
      }
      return MessageCodec.stream(keys.openStream(head, encrypted));
    } finally {
      bytes.release(length);
    }
  }

  void write(OutputStream out, Message message, Keyring keys) throws IOException {
    out.write(keys.sealStream(MessageCodec.writeStream(message), nonces.get()));
    out.flush();
  }
}
