package dev.swarm.compose.mount;

import java.nio.file.Path;
import java.util.List;

/**
 * The options of a project's deploy that a stack's lacks.
 *
 * @param recreate whether to replace the tasks of unchanged services
 * @param renew whether the services get new anonymous volumes
 * @param send the local paths whose version replaces the volume's
 * @param skip the local paths whose edits are not sent
 * @param replace the sources that replace all data of their volumes
 * @param confirmed whether the user has accepted in advance what a deploy would ask about
 */
public record ProjectOptions(
    boolean recreate,
    boolean renew,
    List<Path> send,
    List<Path> skip,
    List<Path> replace,
    boolean confirmed) {
  public static final ProjectOptions DEFAULTS =
      new ProjectOptions(false, false, List.of(), List.of());

  public ProjectOptions {
    send = send.stream().map(path -> path.toAbsolutePath().normalize()).toList();
    skip = skip.stream().map(path -> path.toAbsolutePath().normalize()).toList();
    replace = replace.stream().map(path -> path.toAbsolutePath().normalize()).toList();
  }

  public ProjectOptions(boolean recreate, boolean renew, List<Path> send, List<Path> skip) {
    this(recreate, renew, send, skip, List.of(), false);
  }

  public ProjectOptions withConfirmed() {
    return new ProjectOptions(recreate, renew, send, skip, replace, true);
  }
}
