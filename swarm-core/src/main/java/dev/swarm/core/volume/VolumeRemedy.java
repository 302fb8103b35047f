package dev.swarm.core.volume;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * The remedies that end the error of a task that waits for a volume. A task stores only text, so
 * one template both writes a remedy and finds it again, by the words before its first value.
 */
public enum VolumeRemedy {
  BRING_TOGETHER("bring them together with 'swarm volume move NAME NODE'"),
  ACTIVATE_NODE("run 'swarm node update --availability active %s'"),
  RECOVER_NODE("make the node available"),
  MOVE("run 'swarm volume move %s NODE'"),
  CHOOSE_COPY("run 'swarm volume resolve --keep NODE %s'"),
  FINISH_COPY("finish its move or import, or run 'swarm volume rm %s --node %s'"),
  RECOVER_COPY(
      "bring back the node or disk with the latest data, restore a backup with 'swarm volume"
          + " restore %1$s', or start without it with 'swarm volume resolve --keep %2$s %1$s'"),
  REPEAT_RESTORE(
      "repeat it with 'swarm volume restore %1$s --node %2$s', or accept data from different times"
          + " with 'swarm volume resolve --keep %2$s %1$s'"),
  KEEP_NAME(
      "to keep the data, mount %1$s by its name or start the node's daemon with the former"
          + " --hostname; to start without it, run 'swarm volume rm %1$s --node %2$s'");

  /** The two parts of a message. */
  public record Split(String problem, String remedy) {}

  private static final String SEPARATOR = ": ";

  private final String template;

  VolumeRemedy(String template) {
    this.template = template;
  }

  /** Returns the text to append to the problem. */
  public String suffix(Object... values) {
    return SEPARATOR + template.formatted(values);
  }

  /** Splits a message before its remedy, if it has one. */
  public static Optional<Split> split(String message) {
    return Stream.of(values())
        .map(remedy -> message.indexOf(SEPARATOR + remedy.template.split("%", 2)[0]))
        .filter(at -> at >= 0)
        .findFirst()
        .map(at -> new Split(message.substring(0, at), message.substring(at + SEPARATOR.length())));
  }
}
