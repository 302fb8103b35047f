package dev.swarm.cli.client.command.node;

import dev.swarm.core.text.Printable;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;

/**
 * A talk with a script on another machine: lines there, lines back. The system's ssh client asks
 * its user for passwords, and says itself why it cannot connect. For one thread.
 */
final class SshSession implements Closeable {
  private static final int PIECE_BYTES = 1 << 20;
  private static final String FAILED = "failed ";
  private static final String UNDONE = "undone ";

  private final SshTarget target;
  private final Process ssh;
  private final OutputStream to;
  private final BufferedReader from;
  private String undone = "";

  private SshSession(SshTarget target, Process ssh) {
    this.target = target;
    this.ssh = ssh;
    to = ssh.getOutputStream();
    from = ssh.inputReader(StandardCharsets.UTF_8);
  }

  /**
   * Connects and starts {@code script}, whose standard input goes on behind it.
   *
   * @param identity a file with a key; empty for ssh's own choice
   */
  static SshSession open(SshTarget target, String identity, String script) throws IOException {
    byte[] bytes = script.getBytes(StandardCharsets.UTF_8);
    String command = "exec sh -c 'eval \"$(head -c " + bytes.length + ")\"'";
    Process ssh;
    try {
      ssh =
          new ProcessBuilder(target.command(identity, command))
              .redirectError(Redirect.INHERIT)
              .start();
    } catch (IOException e) {
      throw new IOException("cannot run ssh on this machine: install openssh-client", e);
    }
    SshSession session = new SshSession(target, ssh);
    session.write(bytes, bytes.length);
    return session;
  }

  /** Says a line. None has a space, a backslash or a line end that the script does not expect. */
  void tell(String line) throws IOException {
    byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
    write(bytes, bytes.length);
  }

  private void write(byte[] bytes, int length) throws IOException {
    try {
      to.write(bytes, 0, length);
      to.flush();
    } catch (IOException e) {
      // The script has ended; it has said why.
      throw ended(e);
    }
  }

  /** Sends all of a stream, in pieces with their lengths before them. */
  void send(InputStream content) throws IOException {
    byte[] piece = new byte[PIECE_BYTES];
    int length = content.readNBytes(piece, 0, piece.length);
    while (length > 0) {
      tell(Integer.toString(length));
      write(piece, length);
      length = content.readNBytes(piece, 0, piece.length);
    }
    tell("0");
  }

  /**
   * Waits for the answer that begins with {@code word}, and returns the rest of it.
   *
   * @throws IOException with the script's own reason if it has failed
   */
  String answer(String word) throws IOException {
    String line = from.readLine();
    if (line == null) {
      throw new IOException("the connection to " + target + " was closed");
    }
    if (line.startsWith(FAILED)) {
      throw new IOException(target + ": " + Printable.of(line.substring(FAILED.length())));
    }
    if (!line.equals(word) && !line.startsWith(word + " ")) {
      throw new IOException(target + " sent an unexpected response: " + Printable.of(line));
    }
    return line.substring(word.length()).strip();
  }

  private IOException ended(IOException cause) throws IOException {
    String why = "";
    for (String line = from.readLine(); line != null; line = from.readLine()) {
      why = line.startsWith(FAILED) ? Printable.of(line.substring(FAILED.length())) : why;
      note(line);
    }
    return new IOException(
        why.isEmpty() ? "the connection to " + target + " was closed" : target + ": " + why, cause);
  }

  private void note(String line) {
    if (line.startsWith(UNDONE)) {
      undone = Printable.of(line.substring(UNDONE.length()));
    }
  }

  /** Hangs up, on which the script undoes what it did; returns what it says of that. */
  String hangUp() throws IOException {
    closeInput();
    for (String line = from.readLine(); line != null; line = from.readLine()) {
      note(line);
    }
    return undone;
  }

  private void closeInput() {
    try {
      to.close();
    } catch (IOException e) {
      // Nobody reads it any more, which is as good.
    }
  }

  @Override
  public void close() throws IOException {
    closeInput();
    from.close();
    ssh.destroy();
  }
}
