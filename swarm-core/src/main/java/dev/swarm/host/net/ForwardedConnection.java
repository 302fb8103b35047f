package dev.swarm.host.net;

import dev.swarm.host.NodeThreads;
import java.io.Closeable;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Copies between a local client and its tunnel. A half-close passes in both directions. A failure
 * on one side resets the other, so that neither mistakes a part of the data for all of it.
 */
final class ForwardedConnection {
  private static final int BUFFER_BYTES = 32 << 10;

  private final Socket client;
  private final CompletableFuture<Void> aborted = new CompletableFuture<>();

  ForwardedConnection(Socket client) {
    this.client = client;
  }

  /** Serves the client until the connection has ended. Reports only the tunnel's failures. */
  void run(PortForwarder.Opener opener, Consumer<IOException> failures) {
    if (aborted.isDone()) {
      return;
    }
    try (Tunnel tunnel = opener.open()) {
      var _ = aborted.thenRun(() -> closeQuietly(tunnel));
      client.setTcpNoDelay(true);
      // If this process is killed, the kernel then resets the connection too.
      client.setSoLinger(true, 0);
      NodeThreads.start(() -> copyInput(tunnel));
      tunnel.receive(new ClientOutput());
      client.close();
    } catch (IOException e) {
      if (!aborted.isDone()) {
        failures.accept(e);
      }
    } finally {
      abort();
    }
  }

  private void copyInput(Tunnel tunnel) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      for (int count = read(buffer); count >= 0; count = read(buffer)) {
        tunnel.send(buffer, count);
      }
      tunnel.finishSending();
    } catch (IOException e) {
      // The connection is aborted, or the tunnel has ended and its reader reports why.
    }
  }

  private int read(byte[] buffer) throws IOException {
    try {
      InputStream in = client.getInputStream();
      return in.read(buffer);
    } catch (IOException e) {
      abort();
      throw e;
    }
  }

  /** Ends both sides. Output that was complete still reaches the client. */
  void abort() {
    aborted.complete(null);
    try {
      if (!client.isOutputShutdown()) {
        client.setSoLinger(true, 0);
      }
    } catch (SocketException e) {
      // The socket is already closed.
    }
    closeQuietly(client);
  }

  static void closeQuietly(Closeable resource) {
    try {
      resource.close();
    } catch (IOException e) {
      // The resource is unusable either way.
    }
  }

  private final class ClientOutput extends FilterOutputStream {
    ClientOutput() throws IOException {
      super(client.getOutputStream());
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      try {
        out.write(bytes, offset, length);
      } catch (IOException e) {
        abort();
        throw e;
      }
    }

    @Override
    public void close() throws IOException {
      try {
        client.setSoLinger(false, 0);
        client.shutdownOutput();
      } catch (IOException e) {
        abort();
        throw e;
      }
    }
  }
}
