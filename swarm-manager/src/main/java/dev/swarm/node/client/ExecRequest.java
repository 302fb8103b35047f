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
   * @param target a service, {@code SERVICE.SLOT} or a task, by name, ID or ID prefix, or a
   *     project's {@code container_name}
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

  /**
   * Returns the request that a daemon forwards for its client.
   *
   * @hidden
   */
  @PublicApi.Excluded
  public static ExecRequest of(ExecStart start) {
    Arguments.notNull("start", start);
    return new ExecRequest(start.toBuilder());
  }

  /**
   * Runs the command as {@code USER} or {@code USER:GROUP}, by name or ID, instead of as the task's
   * user.
   */
  public ExecRequest asUser(String user) {
    Arguments.notNull("user", user);
    return new ExecRequest(start.toBuilder().setRunAs(user));
  }

  /** Adds a variable to the task's environment, or overrides one. */
  public ExecRequest withEnv(String name, String value) {
    Arguments.notNull("name", name, "value", value);
    if (name.isEmpty() || name.contains("=")) {
      throw new IllegalArgumentException("a variable's name must not be empty or contain '='");
    }
    return new ExecRequest(start.toBuilder().addEnv(name + "=" + value));
  }

  /** Runs the command in this directory, which must be an absolute path in the container. */
  public ExecRequest inDirectory(String directory) {
    Arguments.notNull("directory", directory);
    return new ExecRequest(start.toBuilder().setWorkingDir(directory));
  }

  /** Leaves the command running in the background. The session has no output, and exit code 0. */
  public ExecRequest detached() {
    return new ExecRequest(start.toBuilder().setDetach(true));
  }

  /**
   * Runs the command in a temporary container of this image, which shares the task's network and
   * processes, like {@code swarm exec --image}. An empty command stands for the image's own. If the
   * node needs more than 15 s to pull the image, the request fails and the pull continues.
   */
  public ExecRequest inImage(String image) {
    Arguments.notNull("image", image);
    ExecStart.Builder changed = start.toBuilder().clearCommand();
    changed.getDebugBuilder().setImage(image).addAllCommand(start.getCommandList());
    return new ExecRequest(changed);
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
