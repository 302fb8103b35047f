package dev.swarm.cli.daemon.api.routes.task;

import dev.swarm.cli.connection.ExecFrame;
import dev.swarm.cli.daemon.api.proxy.BlockingClientConnection;
import dev.swarm.core.base.io.Reason;
import dev.swarm.node.client.ExecSession;
import dev.swarm.worker.api.SwarmException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.BufferUtil;
import org.jspecify.annotations.Nullable;

/**
 * Copies {@link ExecFrame}s between an API client's upgraded connection and an exec session. Each
 * direction blocks its own thread, so a slow reader stops the sender instead of filling a buffer.
 */
final class ExecConnection extends AbstractConnection implements Connection.UpgradeTo {
  private static final long KEEPALIVE_SECONDS = 2;

  /** How long a client may stay idle after the last frame. */
  private static final long LINGER_MILLIS = 30_000;

  private final ExecSession session;
  private final BlockingClientConnection client;
  private final CountDownLatch finished = new CountDownLatch(1);
  private ByteBuffer receivedEarly = BufferUtil.EMPTY_BUFFER;

  ExecConnection(EndPoint endPoint, Executor executor, ExecSession session) {
    super(endPoint, executor);
    this.session = session;
    client = new BlockingClientConnection(endPoint);
  }

  @Override
  public void onUpgradeTo(ByteBuffer received) {
    receivedEarly = received;
  }

  @Override
  public void onOpen() {
    super.onOpen();
    getExecutor().execute(this::copyOutput);
    getExecutor().execute(this::copyInput);
    getExecutor().execute(this::sendKeepalives);
  }

  @Override
  public void onFillable() {
    // The input thread waits for data with its own callback.
  }

  @Override
  public void onClose(@Nullable Throwable cause) {
    super.onClose(cause);
    finished.countDown();
    session.close();
  }

  private void copyOutput() {
    try {
      int code =
          session.transferTo(
              new FrameOutput(ExecFrame.Type.STDOUT), new FrameOutput(ExecFrame.Type.STDERR));
      finish(ExecFrame.ofIntegers(ExecFrame.Type.EXIT, code));
    } catch (IOException | SwarmException e) {
      finish(ExecFrame.error(Reason.of(e)));
    }
  }

  private void copyInput() {
    InputStream in = new ClientInput();
    try {
      for (Optional<ExecFrame> frame = ExecFrame.read(in);
          frame.isPresent();
          frame = ExecFrame.read(in)) {
        forward(frame.get());
      }
    } catch (IOException | IllegalArgumentException e) {
      finish(ExecFrame.error(Reason.of(e)));
    } finally {
      getEndPoint().close();
    }
  }

  private void forward(ExecFrame frame) throws IOException {
    if (frame.type() != ExecFrame.Type.STDIN && frame.type() != ExecFrame.Type.RESIZE) {
      throw new IOException("a client must not send an exec frame of type " + frame.type());
    }
    int[] size = frame.type() == ExecFrame.Type.RESIZE ? frame.integers(2) : new int[0];
    try {
      if (size.length > 0) {
        session.resize(size[0], size[1]);
      } else if (frame.payload().length > 0) {
        session.stdin().write(frame.payload());
      } else {
        session.stdin().close();
      }
    } catch (IOException e) {
      // The session or its input has ended. Keep reading: closing a TCP connection that has unread
      // input would discard the output that the client has not read yet.
    }
  }

  /** While the command does not read its input, only a failed write reveals a disconnect. */
  private void sendKeepalives() {
    try {
      while (!finished.await(KEEPALIVE_SECONDS, TimeUnit.SECONDS)) {
        send(new ExecFrame(ExecFrame.Type.STDOUT, new byte[0]).encoded());
      }
    } catch (IOException e) {
      getEndPoint().close(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void send(ByteBuffer frames) throws IOException {
    if (finished.getCount() > 0) {
      client.deliver(frames);
    }
  }

  /** Sends the last frame. The input thread closes the connection when the client does. */
  private synchronized void finish(ExecFrame last) {
    session.close();
    try {
      send(last.encoded());
      finished.countDown();
      getEndPoint().shutdownOutput();
      getEndPoint().setIdleTimeout(LINGER_MILLIS);
    } catch (IOException e) {
      getEndPoint().close(e);
    }
  }

  /** Sends each write immediately, in as many frames as it needs. */
  private final class FrameOutput extends OutputStream {
    private final ExecFrame.Type type;
    private ByteBuffer frames = BufferUtil.EMPTY_BUFFER;

    FrameOutput(ExecFrame.Type type) {
      this.type = type;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      int size = ExecFrame.encodedSize(length);
      if (frames.capacity() < size) {
        frames = ByteBuffer.allocate(size);
      }
      send(ExecFrame.encode(type, bytes, offset, length, frames));
    }

    @Override
    public void close() throws IOException {
      send(new ExecFrame(ExecFrame.Type.CLOSE_STDOUT, new byte[0]).encoded());
    }
  }

  private final class ClientInput extends InputStream {
    private final ByteBuffer buffer = BufferUtil.allocate(ExecFrame.PAYLOAD_BYTES_MAX);

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      ByteBuffer from = receivedEarly.hasRemaining() ? receivedEarly : buffer;
      if (length > 0 && !from.hasRemaining() && !client.receive(buffer)) {
        return -1;
      }
      int count = Math.min(length, from.remaining());
      from.get(into, offset, count);
      return count;
    }
  }
}
