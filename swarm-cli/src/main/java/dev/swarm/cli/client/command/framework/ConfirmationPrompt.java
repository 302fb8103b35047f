package dev.swarm.cli.client.command.framework;

import dev.swarm.core.base.text.TextDecoder;
import java.io.IOException;

/** Asks the user to confirm a destructive operation. */
public final class ConfirmationPrompt {
  private static final int ANSWER_BYTES_MAX = 4096;

  private ConfirmationPrompt() {}

  /** Returns whether the user answers "y". End of input means no. */
  public static boolean confirm(CommandContext commandContext, String question) throws IOException {
    commandContext.print(question + " [y/N] ");
    return TextDecoder.line(commandContext.clientEnvironment().in(), "the answer", ANSWER_BYTES_MAX)
        .equalsIgnoreCase("y");
  }
}
