package dev.swarm.cli.client.command.node;

import dev.swarm.cli.connection.SshTarget;
import dev.swarm.cli.connection.Sudo;
import dev.swarm.core.base.text.Printable;
import dev.swarm.host.exec.Programs;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Exchanges lines of text with a script that runs on another machine over SSH. The system's ssh
 * client prompts for passwords and prints its own connection errors. Not thread-safe.
 */
public final class SshSession implements Closeable {
  private static final int PIECE_BYTES = 1 << 20;
  private static final String STARTED = "swarm: started";
  private static final String FAILED = "failed ";
  private static final String UNDONE = "undone ";

  private final String target;
  private final Process ssh;
  private final OutputStream to;
  private final BufferedReader from;
  private String undone = "";

  private SshSession(String target, Process ssh) {
    this.target = target;
    this.ssh = ssh;
    to = ssh.getOutputStream();
    from = ssh.inputReader(StandardCharsets.UTF_8);
  }

  /**
   * Connects and starts {@code script}, with sudo if the account has it. Later writes go to the
   * script's standard input.
   *
   * @param name the machine's name for messages
   * @param identity a private key file; empty for ssh's default
   */
  public static SshSession open(String name, SshTarget target, String identity, String script)
      throws IOException {
    Process ssh;
    try {
      ssh = start(target.command(identity, Sudo.IF_ALLOWED.wrap(command(script))));
    } catch (IOException e) {
      throw new IOException("cannot run ssh on this machine: install openssh-client", e);
    }
    return new SshSession(name, ssh).run(script);
  }

  /** Starts {@code script} on this machine, without SSH. */
  public static SshSession local(String name, String script) throws IOException {
    return new SshSession(name, start(List.of("sh", "-c", "exec " + command(script)))).run(script);
  }

  private static String command(String script) {
    int length = script.getBytes(StandardCharsets.UTF_8).length;
    return "sh -c 'echo " + STARTED + "; eval \"$(head -c " + length + ")\"'";
  }

  private static Process start(List<String> command) throws IOException {
    return Programs.builder(command).redirectError(Redirect.INHERIT).start();
  }

  /** Skips the output of the login shell's start-up files. */
  private void awaitStart() throws IOException {
    String last = "";
    for (String line = from.readLine(); line != null; line = from.readLine()) {
      if (line.endsWith(STARTED)) {
        return;
      }
      last = line.isBlank() ? last : " after this output: " + Printable.of(line);
    }
    close();
    throw new IOException("the connection to " + target + " was closed" + last);
  }

  private SshSession run(String script) throws IOException {
    awaitStart();
    byte[] bytes = script.getBytes(StandardCharsets.UTF_8);
    write(bytes, bytes.length);
    return this;
  }

  /**
   * Writes {@code line} and a line feed to the remote script's standard input, without escaping.
   */
  public void sendLine(String line) throws IOException {
    byte[] bytes = (line + "\n").getBytes(StandardCharsets.UTF_8);
    write(bytes, bytes.length);
  }

  private void write(byte[] bytes, int length) throws IOException {
    try {
      to.write(bytes, 0, length);
      to.flush();
    } catch (IOException e) {
      // The script has exited, and its output gives the reason.
      throw ended(e);
    }
  }

  /**
   * Sends {@code content} to the remote script in chunks, each after a line with its length; length
   * 0 ends it.
   */
  void send(InputStream content, LongConsumer progress) throws IOException {
    long sent = 0;
    byte[] piece = new byte[PIECE_BYTES];
    int length = content.readNBytes(piece, 0, piece.length);
    while (length > 0) {
      sendLine(Integer.toString(length));
      write(piece, length);
      sent += length;
      progress.accept(sent);
      length = content.readNBytes(piece, 0, piece.length);
    }
    sendLine("0");
  }

  /**
   * Reads a line from the remote script, which must begin with {@code word}, and returns the rest
   * of it.
   *
   * @throws IOException with the script's error message if the script failed
   */
  public String expectLine(String word) throws IOException {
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

  /** Like {@link #expectLine}, for a line that holds a number. */
  public long expectNumber(String word) throws IOException {
    String text = expectLine(word);
    if (!text.matches("\\d{1,18}")) {
      throw new IOException(target + " sent an unexpected number: " + Printable.of(text));
    }
    return Long.parseLong(text);
  }

  /** Returns the machine's name for messages. */
  public String name() {
    return target;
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

  /**
   * Closes the remote script's input, so that it undoes the installation. Returns its summary of
   * what it undid, which may be empty.
   */
  public String abort() throws IOException {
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
      // The script has stopped reading, which has the same effect.
    }
  }

  @Override
  public void close() throws IOException {
    closeInput();
    from.close();
    ssh.destroy();
  }
}
