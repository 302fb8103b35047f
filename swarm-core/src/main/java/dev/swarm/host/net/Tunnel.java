package dev.swarm.host.net;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;

/**
 * One connection to a remote server. One thread sends, another receives, and any thread may close
 * the tunnel, which aborts an unfinished connection.
 */
public interface Tunnel extends Closeable {
  /** Sends the first {@code length} bytes. Blocks while the server does not read. */
  void send(byte[] bytes, int length) throws IOException;

  /** Ends the server's input. The server may still send. */
  void finishSending() throws IOException;

  /**
   * Copies the server's output, and closes {@code out} at its regular end. Returns once both
   * directions have ended.
   */
  void receive(OutputStream out) throws IOException;
}
