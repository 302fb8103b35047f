package dev.swarm.core.data.volume;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The remedies at the end of the error of a task that waits for its data. A task stores its error
 * only as text, so {@link #split} finds a remedy again by the words before its template's first
 * placeholder.
 */
public enum VolumeRemedy {
  BRING_TOGETHER("bring them together with 'swarm volume move NAME NODE'"),
  ACTIVATE_NODE("run 'swarm node update --availability active %s'"),
  RECOVER_NODE("make the node available"),
  CONFIRM_OFF("make sure that the node is off, and then run 'swarm node %s %s'"),
  RECOVER_REMOVED(
      "restore a backup with 'swarm volume restore %1$s', or start without the data with 'swarm"
          + " volume resolve %1$s'"),
  RECOVER_REMOVED_OR_OLDER(
      "restore a backup with 'swarm volume restore %1$s', use an older copy with 'swarm volume"
          + " resolve --keep %2$s %1$s', or start empty with 'swarm volume resolve %1$s'"),
  COPY_PATH(
      "let that node run the task, or copy the path to another node and add the constraint"
          + " node.hostname==NODE, or %s"),
  REPLACE_PATH(
      "put its files on another node and add the constraint node.hostname==NODE, or start without"
          + " them with 'swarm volume resolve %s'"),
  RECOVER_PATH_NODE(
      "let that node run the task, or copy the path to another node and give its services the"
          + " constraint node.hostname==NODE"),
  RESTORE_PATH(
      "restore the path on one node and run 'swarm compose up', or choose a node with the"
          + " constraint node.hostname==NODE"),
  CHOOSE_PATH_NODE(
      "choose a node with the constraint node.hostname==NODE or, if all nodes have the same"
          + " files, set the label "
          + ProjectLabels.SHARED_PATHS
          + "=%s"),
  REACH_PATH_NODE("make it reachable, or choose a node with the constraint node.hostname==NODE"),
  UNITE_PATHS("copy them to one node, and choose it with the constraint node.hostname==NODE"),
  CREATE_PATH("create the path on a node that can run the task"),
  CREATE_VOLUME(
      "create the volume on that node with 'docker volume create' and its driver options, or let"
          + " the task run on a node that has it; 'swarm volume ls' shows the nodes with %s"),
  FILL_PATH("put its files there, or leave it empty, and run 'swarm volume resolve %s'"),
  REUSE_PATH("to use these files anyway, run 'swarm volume resolve --keep %2$s %1$s'"),
  MOVE_TO_PATH("move the volume with 'swarm volume move %s %s'"),
  ALLOW_NODE("change the service's constraints to allow node %s"),
  MOVE("run 'swarm volume move %s NODE'"),
  CHOOSE_COPY("run 'swarm volume resolve --keep NODE %s'"),
  FINISH_COPY("finish its move or import, or run 'swarm volume rm %s --node %s'"),
  RECOVER_COPY(
      "bring back the node or disk with the latest data, restore a backup with 'swarm volume"
          + " restore %1$s', or start without it with 'swarm volume resolve --keep %2$s %1$s'"),
  ACCEPT_COPY(
      "check the volume on that node, and accept its contents, even if it is empty, with 'swarm"
          + " volume resolve --keep %2$s %1$s'"),
  REPEAT_RESTORE(
      "repeat it with 'swarm volume restore %1$s --node %2$s', or accept data from different times"
          + " with 'swarm volume resolve --keep %2$s %1$s'"),
  KEEP_NAME(
      "to keep the data, mount %1$s by its name or start the node's daemon with the former"
          + " --hostname; to delete the data and start without it, run 'swarm volume rm --force"
          + " %1$s --node %2$s'");

  /** The two parts of a message. */
  public record Split(String problem, String remedy) {}

  private static final String SEPARATOR = ": ";

  private final String template;

  VolumeRemedy(String template) {
    this.template = template;
  }

  /** Returns the step that releases the shared storage of a Down node's tasks. */
  public static String confirmOff(Snapshot snapshot, Node down) {
    String command = down.isDrained() ? "rm" : "update --availability drain";
    return CONFIRM_OFF.template.formatted(command, NodeNames.argument(snapshot, down.id()));
  }

  /** Returns the {@link #suffix} for a volume whose data is on a removed node. */
  static String recoverRemoved(Snapshot snapshot, String volume) {
    List<NodeId> older =
        Volumes.named(snapshot, volume).stream()
            .filter(copy -> copy.state() == NodeVolume.State.LEFT_BEHIND)
            .map(NodeVolume::node)
            .filter(snapshot.nodes()::contains)
            .toList();
    if (older.isEmpty()) {
      return RECOVER_REMOVED.suffix(volume);
    }
    String node = older.size() == 1 ? NodeNames.argument(snapshot, older.getFirst()) : "NODE";
    return RECOVER_REMOVED_OR_OLDER.suffix(volume, node);
  }

  /** Returns the steps that let a node's tasks start elsewhere without their local data. */
  public static String leaveData(Snapshot snapshot, NodeId node) {
    return "run 'swarm node drain --allow-pending --leave-volumes %s' to start without the data, for every service on that node"
        .formatted(NodeNames.argument(snapshot, node));
  }

  /**
   * Like {@link #leaveData(Snapshot, NodeId)}, but for a Down node it first offers the command that
   * releases only this service.
   */
  public static String leaveData(Snapshot snapshot, Service service, Node node) {
    String forAll = leaveData(snapshot, node.id());
    return node.isDown() && !service.mode().isGlobal()
        ? "run 'swarm service update --reschedule-after 0s %s' to start only this service without the data (reset that option once it runs), or %s"
            .formatted(service.name(), forAll)
        : forAll;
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
