package dev.swarm.cli.e2e.failpoint;

/**
 * A fault at one moment of an action.
 *
 * @param failpoint such as {@code m2 wrote swarm-node.crt #1}
 * @param machine the name of the machine that fails
 */
record Interruption(String failpoint, Fault fault, String machine) {
  enum Fault {
    CRASH,
    PARTITION
  }

  @Override
  public String toString() {
    return "%s of %s when %s".formatted(fault, machine, failpoint);
  }
}
