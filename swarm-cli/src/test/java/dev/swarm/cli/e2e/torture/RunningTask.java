package dev.swarm.cli.e2e.torture;

/**
 * A task with its slot and node.
 *
 * @param slot the service name and slot number, such as {@code web.1}
 */
record RunningTask(String id, String slot, String node) implements Comparable<RunningTask> {
  /**
   * @param words the task's ID and its name, which ends with the ID
   */
  static RunningTask of(String[] words, String node) {
    String name = words[1];
    return new RunningTask(words[0], name.substring(0, name.lastIndexOf('.')), node);
  }

  @Override
  public int compareTo(RunningTask other) {
    return id.compareTo(other.id);
  }
}
