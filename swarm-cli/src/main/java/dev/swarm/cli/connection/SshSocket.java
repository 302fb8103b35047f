package dev.swarm.cli.connection;

import dev.swarm.host.exec.Programs;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** The standard streams of an ssh process as a socket, so that TLS can be layered over them. */
final class SshSocket extends Socket {
  private static final int MESSAGE_BYTES_MAX = 4096;
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration MESSAGE_INTERVAL = Duration.ofMillis(200);

  private final Process ssh;
  private final InputStream output;
  private final Thread listener;
  private volatile String message = "";

  /** Empty once it has arrived. Only the reading thread uses it. */
  private String start;

  /**
   * Starts ssh, which prompts on the terminal if it must.
   *
   * @param start how the first response begins; earlier output is from the shell's start-up files
   */
  SshSocket(List<String> command, String start) throws IOException {
    super(Proxy.NO_PROXY);
    this.start = start;
    try {
      ssh = Programs.builder(command).start();
    } catch (IOException e) {
      throw new IOException("cannot run ssh on this machine: install openssh-client", e);
    }
    output = new BufferedInputStream(ssh.getInputStream());
    listener = Relay.inBackground(this::keepLastMessages);
  }

  /**
   * Never blocks in a read. A control master keeps the pipe open until the server has closed the
   * session, and the JVM would delay its exit for the blocked thread.
   */
  private void keepLastMessages() {
    byte[] piece = new byte[MESSAGE_BYTES_MAX];
    String text = "";
    try (InputStream errors = ssh.getErrorStream()) {
      for (boolean exited = false; !exited; ) {
        exited = ssh.waitFor(MESSAGE_INTERVAL);
        while (errors.available() > 0) {
          text += new String(piece, 0, errors.read(piece), StandardCharsets.UTF_8);
          text = text.substring(Math.max(0, text.length() - MESSAGE_BYTES_MAX));
          message = text;
        }
      }
    } catch (IOException | InterruptedException e) {
      // The exit code must do.
    }
  }

  /** Throws a {@link SocketException} with ssh's message, because TLS passes that type on as is. */
  private void throwIfFailed() throws IOException {
    try {
      if (ssh.waitFor(EXIT_TIMEOUT) && ssh.exitValue() != 0) {
        listener.join(EXIT_TIMEOUT.toMillis());
        String text = String.join("\n", message.strip().lines().toList());
        throw new SocketException(
            "ssh exited with code " + ssh.exitValue() + (text.isEmpty() ? "" : ": " + text));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void skipToStart(InputStream in) throws IOException {
    while (!start.isEmpty()) {
      in.mark(start.length());
      String next = new String(in.readNBytes(start.length()), StandardCharsets.ISO_8859_1);
      in.reset();
      if (next.equals(start) || in.read() < 0) {
        start = "";
      }
    }
  }

  @Override
  public InputStream getInputStream() {
    return new FilterInputStream(output) {
      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        skipToStart(in);
        int count = in.read(into, offset, length);
        if (count < 0) {
          throwIfFailed();
        }
        return count;
      }
    };
  }

  @Override
  public OutputStream getOutputStream() {
    return new FilterOutputStream(ssh.getOutputStream()) {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
          out.write(bytes, offset, length);
          out.flush();
        } catch (IOException e) {
          throwIfFailed();
          throw e;
        }
      }
    };
  }

  @Override
  public boolean isConnected() {
    return true;
  }

  @Override
  public int getSoTimeout() {
    return 0;
  }

  @Override
  public int getSoLinger() {
    return -1;
  }

  @Override
  public void shutdownInput() {
    // The output of ssh ends when it exits.
  }

  @Override
  public void shutdownOutput() throws IOException {
    ssh.getOutputStream().close();
  }

  /** Unlike {@link Process#destroy}, this does not wait for a thread that uses a stream. */
  @Override
  public void close() throws IOException {
    ssh.toHandle().destroy();
    super.close();
  }
}
