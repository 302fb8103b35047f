package dev.swarm.host;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeFrame.KindCase;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One end of a stream of volume frames, with blocking calls and flow control. The transport calls
 * {@link #next} and {@link #closed}, which never block. One thread sends and receives.
 */
public final class VolumeStream implements StreamReceiver<VolumeFrame> {
  private final Consumer<VolumeFrame> transport;
  private final String prefix;
  private final CompletableFuture<String> ended = new CompletableFuture<>();
  private final Queue<VolumeFrame> received = new ArrayDeque<>(); // guarded by this
  private final SentFrames sent = new SentFrames(new SystemClock()); // guarded by this
  private volatile int receivedMax = VolumeProtocol.WINDOW;
  private @Nullable String endCause; // guarded by this
  private long consumed;

  /** Creates an end that sends through {@code transport}, which must not block. */
  public VolumeStream(Consumer<VolumeFrame> transport) {
    this(transport, "");
  }

  /** Creates an end whose error messages start with {@code prefix}, which names the other end. */
  public VolumeStream(Consumer<VolumeFrame> transport, String prefix) {
    this.transport = transport;
    this.prefix = prefix;
  }

  @Override
  public void next(VolumeFrame frame) {
    if (frame.hasError()) {
      closed(Excerpt.of(frame.getError(), AgentMethod.ERROR_BYTES_MAX));
    } else if (!accept(frame)) {
      closed("the other side exceeded the flow control window");
    }
  }

  private synchronized boolean accept(VolumeFrame frame) {
    notifyAll();
    if (frame.hasAck()) {
      return sent.acknowledge(frame);
    }
    return endCause == null && received.size() < receivedMax && received.add(frame);
  }

  /** Ends the stream. Frames that have arrived can still be received. The first cause counts. */
  @Override
  public void closed(String cause) {
    synchronized (this) {
      if (endCause != null) {
        return;
      }
      endCause = prefix + cause;
      notifyAll();
    }
    ended.complete(prefix + cause);
  }

  /** Completes with the cause when the stream ends. */
  public CompletionStage<String> ended() {
    return ended;
  }

  /** Sends a frame, once the window has room for it. */
  public void send(VolumeFrame frame) throws IOException {
    synchronized (this) {
      while (endCause != null || !sent.hasRoom()) {
        awaitChange();
      }
      sent.add();
    }
    transport.accept(frame);
  }

  /** Waits for the next frame, and returns its kind without consuming it. */
  public synchronized KindCase peek() throws IOException {
    while (received.isEmpty()) {
      awaitChange();
    }
    return received.element().getKindCase();
  }

  /** Waits for the next frame, which must be of one of the {@code expected} kinds. */
  public VolumeFrame receive(KindCase... expected) throws IOException {
    VolumeFrame frame;
    boolean open;
    synchronized (this) {
      while (received.isEmpty()) {
        awaitChange();
      }
      frame = received.remove();
      open = endCause == null;
    }
    if (++consumed % VolumeProtocol.FRAMES_PER_ACK == 0 && open) {
      receivedMax = VolumeProtocol.ACK.getWindow();
      transport.accept(VolumeProtocol.ACK);
    }
    for (KindCase kind : expected) {
      if (frame.getKindCase() == kind) {
        return frame;
      }
    }
    throw new IOException(prefix + "the other side violated the volume transfer protocol");
  }

  @SuppressWarnings("WaitNotInLoop") // all callers loop
  private synchronized void awaitChange() throws IOException {
    if (endCause != null) {
      throw new IOException(endCause);
    }
    try {
      wait();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the transfer was interrupted");
    }
  }

  /** Reads the data up to the next end frame. A read fails if the stream ends before that frame. */
  public InputStream input() {
    return new Input();
  }

  /** Writes data frames. Closing the result sends an end frame, so a failed writer must not. */
  public OutputStream output() {
    return new Output();
  }

  private final class Input extends InputStream {
    private InputStream chunk = InputStream.nullInputStream();
    private boolean complete;

    @Override
    public int read() throws IOException {
      return fill() ? chunk.read() : -1;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      return fill() ? chunk.read(bytes, offset, length) : -1;
    }

    private boolean fill() throws IOException {
      while (!complete && chunk.available() == 0) {
        VolumeFrame frame = receive(KindCase.DATA, KindCase.END);
        complete = frame.hasEnd();
        chunk = frame.getData().newInput();
      }
      return !complete;
    }
  }

  private final class Output extends OutputStream {
    private final byte[] chunk = new byte[VolumeProtocol.CHUNK_BYTES_MAX];
    private int size;

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      Objects.checkFromIndexSize(offset, length, bytes.length);
      for (int done = 0; done < length; ) {
        int count = Math.min(length - done, chunk.length - size);
        System.arraycopy(bytes, offset + done, chunk, size, count);
        size += count;
        done += count;
        if (size == chunk.length) {
          flush();
        }
      }
    }

    @Override
    public void flush() throws IOException {
      if (size > 0) {
        send(VolumeFrame.newBuilder().setData(ByteString.copyFrom(chunk, 0, size)).build());
        size = 0;
      }
    }

    @Override
    public void close() throws IOException {
      flush();
      send(VolumeProtocol.END);
    }
  }
}
