package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.v1.ExecStart;
import dev.swarm.v1.TerminalSize;
import java.util.List;

/** Describes a command for {@link SwarmClient#exec}. Immutable. */
@PublicApi
public final class ExecRequest {
  private final ExecStart start;

  private ExecRequest(ExecStart.Builder start) {
    this.start = start.build();
  }

  /**
   * Returns a request without standard input or a terminal.
   *
   * @param target a service, {@code SERVICE.SLOT} or a task, by name, ID or ID prefix
   * @param command the program and its arguments; no shell interprets them
   */
  public static ExecRequest of(String target, List<String> command) {
    Arguments.notNull("target", target, "command", command);
    return new ExecRequest(ExecStart.newBuilder().setTarget(target).addAllCommand(command));
  }

  /** Returns a request like {@link #of(String, List)}. */
  public static ExecRequest of(String target, String... command) {
    Arguments.notNull("target", target, "command", command);
    return of(target, List.of(command));
  }

  /** Selects the service's task on this node. */
  public ExecRequest onNode(String nameOrId) {
    Arguments.notNull("nameOrId", nameOrId);
    return new ExecRequest(start.toBuilder().setNode(nameOrId));
  }

  /** Keeps the command's standard input open until {@link ExecSession#stdin} is closed. */
  public ExecRequest withStdin() {
    return new ExecRequest(start.toBuilder().setStdin(true));
  }

  /** Gives the command a pseudo-terminal, which merges standard error into standard output. */
  public ExecRequest withTerminal(int rows, int columns) {
    return new ExecRequest(
        start.toBuilder().setTerminal(TerminalSize.newBuilder().setRows(rows).setColumns(columns)));
  }

  /** Names the application's user in the audit log, in addition to the calling manager. */
  public ExecRequest onBehalfOf(String user) {
    Arguments.notNull("user", user);
    return new ExecRequest(start.toBuilder().setUser(user));
  }

  ExecStart start() {
    return start;
  }
}
