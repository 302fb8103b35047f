package dev.swarm.worker.network;

import java.util.List;
import java.util.Optional;

/**
 * Lists and changes one of the host's iptables tables, in the backend that Docker Engine uses.
 *
 * @param tool {@code iptables} or {@code ip6tables}
 * @param name such as {@code filter} or {@code nat}
 */
record IptablesTable(KernelPrograms programs, String tool, String name) {
  private static final int NOT_FOUND = 127;

  /** The table's chains and rules; empty if the tool is not installed. */
  Optional<List<String>> list() throws KernelException {
    // Through env, a missing tool has an exit code that differs from every other failure.
    ProcessResult processResult =
        programs.run(List.of("env", tool, "-w", "5", "-t", name, "-S"), "");
    if (processResult.code() == NOT_FOUND) {
      return Optional.empty();
    }
    check(tool, processResult);
    return Optional.of(processResult.out().lines().map(String::strip).toList());
  }

  /** Applies all commands atomically, and leaves the other rules unchanged. */
  void apply(List<String> commands) throws KernelException {
    if (!commands.isEmpty()) {
      String restore = tool + "-restore";
      String input = "*" + name + "\n" + String.join("\n", commands) + "\nCOMMIT\n";
      check(restore, programs.run(List.of(restore, "-w", "5", "--noflush"), input));
    }
  }

  private static void check(String command, ProcessResult processResult) throws KernelException {
    if (!processResult.succeeded()) {
      throw new KernelException(
          command + " failed with code " + processResult.code() + ": " + processResult.message());
    }
  }
}
