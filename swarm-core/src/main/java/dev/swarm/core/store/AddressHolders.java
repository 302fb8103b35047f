package dev.swarm.core.store;

import dev.swarm.core.model.Attachment;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the tasks that were assigned one overlay address. Only a fixed address can have several: a
 * held replacement has it while it pulls its image, and so has a task that was given up on a Down
 * node.
 */
public final class AddressHolders {
  /** The greatest task is the one that runs, or that starts next. */
  private static final Comparator<Task> BY_CLAIM =
      Comparator.comparing((Task task) -> !task.isHeld())
          .thenComparing(Task::isRunnable)
          .thenComparing(AddressHolders::mayRun)
          .thenComparingLong(task -> task.meta().createdAtMillis())
          .thenComparing(Task::id);

  private AddressHolders() {}

  private static boolean mayRun(Task task) {
    return task.isRunnable() || !task.state().isBefore(TaskState.STARTING);
  }

  /** Whether a task's change leaves the results of {@link #getsTraffic} as they are. */
  public static boolean claimsAlike(Task before, Task after) {
    return BY_CLAIM.compare(before, after) == 0;
  }

  /** Returns the tasks that have {@code address}, which has no prefix length, ordered by ID. */
  public static List<Task> of(Snapshot snapshot, String network, String address) {
    Addresses allocated = snapshot.addressesOf(network);
    if (!allocated.taken().contains(address)) {
      return List.of();
    }
    return allocated.present().keys().stream()
        .flatMap(snapshot::tasksOnInOrder)
        .filter(task -> task.holdsAddresses() && contains(task.networks(), network, address))
        .sorted(Comparator.comparing(Task::id))
        .toList();
  }

  public static boolean contains(List<Attachment> attachments, String network, String address) {
    return on(attachments, network).anyMatch(address::equals);
  }

  private static Stream<String> on(List<Attachment> attachments, String network) {
    return attachments.stream()
        .filter(attachment -> attachment.network().equals(network))
        .flatMap(attachment -> attachment.addresses().stream())
        .map(Addresses::bare);
  }

  /** Whether the nodes must send the traffic for {@code address} to {@code holder}. */
  public static boolean getsTraffic(
      Snapshot snapshot, String network, String address, Task holder) {
    return snapshot.addressesOf(network).taken().getOrDefault(address, 0) < 2
        || of(snapshot, network, address).stream()
            .allMatch(other -> BY_CLAIM.compare(holder, other) >= 0);
  }

  /** Returns the tasks that share an address with {@code task}, which may have ended. */
  public static Stream<Task> sharingWith(Snapshot snapshot, Task task) {
    int own = snapshot.tasks().find(task.id()).filter(Task::holdsAddresses).isPresent() ? 1 : 0;
    return task.networks().stream()
        .flatMap(attachment -> {
          Table<String, Integer> taken = snapshot.addressesOf(attachment.network()).taken();
          return attachment.addresses().stream()
              .map(Addresses::bare)
              .filter(address -> taken.getOrDefault(address, 0) > own)
              .flatMap(address -> of(snapshot, attachment.network(), address).stream());
        });
  }
}
