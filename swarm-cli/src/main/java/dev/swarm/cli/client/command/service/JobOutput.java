package dev.swarm.cli.client.command.service;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * Rebuilds one output stream of a job from its log messages. Not thread-safe.
 *
 * <p>An engine splits a long line into full chunks and a shorter rest. Before Engine 23, the local
 * log driver returns the rest without its line break. Only a line break or the end of the output
 * ends a chunk early, and the end of the output never produces an empty rest.
 */
final class JobOutput {
  private static final int CHUNK_BYTES = 16 << 10;

  /** The UTF-8 bytes of U+FFFD, read as Latin-1. */
  private static final String REPLACEMENT = "\357\277\275";

  private final PrintStream target;
  private boolean afterChunk;
  private boolean afterRest;
  private boolean replacement;
  private boolean binary;

  JobOutput(PrintStream target) {
    this.target = target;
  }

  void write(byte[] message) {
    if (afterRest || (afterChunk && message.length == 0)) {
      target.write('\n');
    }
    target.writeBytes(message);
    target.flush();
    boolean open = message.length > 0 && message[message.length - 1] != '\n';
    afterRest = afterChunk && open && message.length < CHUNK_BYTES;
    afterChunk = open && message.length == CHUNK_BYTES;
    String bytes = new String(message, StandardCharsets.ISO_8859_1);
    replacement = replacement || bytes.contains(REPLACEMENT);
    // UTF-8 text has neither byte, and binary formats use them for padding.
    binary = binary || bytes.indexOf(0) >= 0 || bytes.indexOf(0xFF) >= 0;
  }

  /**
   * Ends the output of an old engine, whose log API does not show whether a line break followed the
   * last rest. Text usually ends in a line break and tolerates an extra one. Binary data, such as a
   * padded tar archive, does neither.
   */
  void restoreFinalLineBreak() {
    if (afterRest && !binary) {
      target.write('\n');
      target.flush();
    }
  }

  boolean isBinary() {
    return binary;
  }

  /** Whether an old engine would have sent the same messages if a line break had followed. */
  boolean endsInLongLine() {
    return afterRest;
  }

  boolean hasReplacementCharacter() {
    return replacement;
  }
}
