package dev.swarm.cli.client.command.framework;

import dev.swarm.core.text.TextDecoder;
import java.io.IOException;

/** Asks the user before something is lost. */
public final class Confirmation {
  private static final int ANSWER_BYTES_MAX = 4096;

  private Confirmation() {}

  /** Whether the user says yes; everything else, the end of the input too, is a no. */
  public static boolean given(Context context, String question) throws IOException {
    context.print(question + " [y/N] ");
    return TextDecoder.line(context.surroundings().in(), "the answer", ANSWER_BYTES_MAX)
        .equalsIgnoreCase("y");
  }
}
