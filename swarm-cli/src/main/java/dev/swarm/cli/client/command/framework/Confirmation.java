package dev.swarm.cli.client.command.framework;

import dev.swarm.core.text.TextDecoder;
import java.io.IOException;

/** Asks the user to confirm a destructive operation. */
public final class Confirmation {
  private static final int ANSWER_BYTES_MAX = 4096;

  private Confirmation() {}

  /** Returns whether the user answers "y". Any other answer, or the end of input, means no. */
  public static boolean given(Context context, String question) throws IOException {
    context.print(question + " [y/N] ");
    return TextDecoder.line(context.surroundings().in(), "the answer", ANSWER_BYTES_MAX)
        .equalsIgnoreCase("y");
  }
}
