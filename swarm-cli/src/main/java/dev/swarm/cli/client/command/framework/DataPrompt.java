package dev.swarm.cli.client.command.framework;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.text.Printable;
import java.io.IOException;

/**
 * Sends a request that the managers refuse if it separates a service from its data, asks the user,
 * and repeats the request. In a script, the request goes ahead, and the managers only warn.
 */
public final class DataPrompt {
  private static final int PRECONDITION_REQUIRED = 428;

  private final CommandContext context;
  private boolean confirmed;

  /** Sends a request to a target. */
  public interface Sender<R> {
    R send(RequestTarget target) throws IOException;
  }

  private DataPrompt(CommandContext context, ParsedFlags flags) {
    this.context = context;
    confirmed = flags.on("yes");
  }

  public static Flag flag() {
    return Flag.toggle("yes", "Do not ask before a service is separated from a volume's data");
  }

  public static DataPrompt of(CommandContext context, ParsedFlags flags) {
    return new DataPrompt(context, flags);
  }

  public <R> R send(RequestTarget target, Sender<R> sender) throws IOException {
    if (!confirmed && context.clientEnvironment().terminal()) {
      try {
        return sender.send(target.with("keepData", "all"));
      } catch (DaemonErrorException e) {
        String loss = loss(e);
        if (mayAsk()) {
          confirm(loss);
          confirmed = true;
        }
      }
    }
    return sender.send(target);
  }

  /** Returns the managers' description of a loss, and throws any other error. */
  private static String loss(DaemonErrorException e) throws DaemonErrorException {
    if (e.status() != PRECONDITION_REQUIRED) {
      throw e;
    }
    return Printable.of(String.valueOf(e.getMessage()));
  }

  /** Whether the user can be asked, and has not answered yet. */
  public boolean mayAsk() {
    return !confirmed && hasUser(context);
  }

  /** Whether a user is at a terminal. The process's standard input may be a pipe with a file. */
  public static boolean hasUser(CommandContext context) {
    CommandContext.ClientEnvironment environment = context.clientEnvironment();
    return environment.terminal()
        && (environment.in() != System.in || LocalTerminal.settings().isPresent());
  }

  /** Shows a loss, and throws unless the user accepts it. */
  public void confirm(String loss) throws IOException {
    context.line(loss);
    if (!ConfirmationPrompt.confirm(context, "Continue?")) {
      throw new IOException("cancelled: no service was changed");
    }
  }
}
