package dev.swarm.cli.client.command.exec;

import dev.swarm.cli.connection.ExecFrame;
import dev.swarm.cli.connection.UpgradedConnection;
import dev.swarm.host.net.Tunnel;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Carries a forwarded connection in the frames of an exec session. */
final class FrameTunnel implements Tunnel {
  private static final int BUFFER_BYTES = 256 << 10;

  private final UpgradedConnection connection;

  FrameTunnel(UpgradedConnection connection) {
    this.connection = connection;
  }

  @Override
  public void send(byte[] bytes, int length) throws IOException {
    connection.write(new ExecFrame(ExecFrame.Type.STDIN, Arrays.copyOf(bytes, length)).encoded());
  }

  @Override
  public void finishSending() throws IOException {
    connection.write(new ExecFrame(ExecFrame.Type.STDIN, new byte[0]).encoded());
  }

  @Override
  public void receive(OutputStream out) throws IOException {
    InputStream frames = new BufferedInputStream(connection.input(), BUFFER_BYTES);
    byte[] fullPayload = new byte[ExecFrame.PAYLOAD_BYTES_MAX];
    OutputStream buffered = new BufferedOutputStream(out, BUFFER_BYTES);
    while (true) {
      if (frames.available() == 0) {
        buffered.flush();
      }
      ExecFrame frame =
          ExecFrame.read(frames, fullPayload)
              .orElseThrow(() -> new IOException("the daemon closed a forwarded connection"));
      switch (frame.type()) {
        case STDOUT -> buffered.write(frame.payload());
        case CLOSE_STDOUT -> buffered.close();
        case EXIT -> {
          return;
        }
        case ERROR -> {
          buffered.flush(); // a server's last words may explain its reset
          throw new IOException(new String(frame.payload(), StandardCharsets.UTF_8));
        }
        case STDIN, STDERR, RESIZE ->
            throw new IOException("the daemon sent an unexpected exec frame");
      }
    }
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
