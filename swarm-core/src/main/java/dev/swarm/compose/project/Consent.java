package dev.swarm.compose.project;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.mount.ProjectCluster;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Asks the user before a command does something that Docker Compose would not. */
final class Consent {
  private Consent() {}

  /**
   * Returns if there are no problems, or the user accepts them.
   *
   * @param remedy ends the error if the user cannot be asked
   */
  static void require(List<String> problems, String question, String remedy, ProjectCluster cluster)
      throws IOException {
    if (problems.isEmpty()) {
      return;
    }
    String text = String.join("\n", problems);
    Optional<Boolean> answer = cluster.ask(text + "\n" + question);
    if (answer.isEmpty()) {
      throw new ComposeError("%s\nNo service was changed. %s.".formatted(text, remedy));
    }
    if (!answer.get()) {
      throw new IOException("cancelled: no service was changed");
    }
  }
}
