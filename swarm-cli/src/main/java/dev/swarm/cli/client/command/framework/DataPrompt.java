package dev.swarm.cli.client.command.framework;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.Terminal;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.text.Printable;
import java.io.IOException;

/**
 * Sends a request that the managers refuse if it separates a service from its data, asks the user,
 * and repeats the request. In a script, a {@linkplain #sendSpec new spec} that drops a mount fails.
 * Any other request goes ahead, and the managers only warn.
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
    confirmed = flags.on("yes") || (flags.isDeclared("leave-volumes") && flags.on("leave-volumes"));
  }

  public static Flag flag() {
    return Flag.toggle("yes", "Accept that a service is separated from its data, without asking");
  }

  public static DataPrompt of(CommandContext context, ParsedFlags flags) {
    return new DataPrompt(context, flags);
  }

  /** Sends a request that is itself the consent in a script, such as a rollback. */
  public <R> R send(RequestTarget target, Sender<R> sender) throws IOException {
    return askOrSend(target, sender, sender);
  }

  private <R> R askOrSend(RequestTarget target, Sender<R> sender, Sender<R> unconfirmed)
      throws IOException {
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
    return (confirmed ? sender : unconfirmed).send(target);
  }

  /**
   * Like {@link #send}, but fails if the spec drops a mount with data, and no user can be asked.
   */
  public <R> R sendSpec(RequestTarget target, Sender<R> sender) throws IOException {
    return askOrSend(target, sender, plain -> sendKeepingMounts(plain, sender));
  }

  /** Only a refusal makes the feature level worth a request. */
  private <R> R sendKeepingMounts(RequestTarget target, Sender<R> sender) throws IOException {
    try {
      return sender.send(target.with("keepData", "mounted"));
    } catch (DaemonErrorException e) {
      String loss = loss(e);
      if (context.has(ClusterFeature.DATA_SAFETY)) {
        throw new DaemonErrorException(
            PRECONDITION_REQUIRED,
            loss + " To continue without that data, repeat the command with --yes.");
      }
    }
    return sender.send(target);
  }

  /** Whether a flag or the user has accepted the loss. */
  public boolean isConfirmed() {
    return confirmed;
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
        && (environment.in() != System.in || Terminal.current().suppliesInput());
  }

  /** Shows a loss, and throws unless the user accepts it. */
  public void confirm(String loss) throws IOException {
    context.line(loss);
    if (!ConfirmationPrompt.confirm(context, "Continue?")) {
      throw new IOException("cancelled: no service was changed");
    }
  }
}
