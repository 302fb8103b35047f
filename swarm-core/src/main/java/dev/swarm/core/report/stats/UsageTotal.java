package dev.swarm.core.report.stats;

import dev.swarm.core.model.Task;
import dev.swarm.v1.ResourceAmount;
import docker.swarmkit.v1.Resources;
import java.util.Optional;

/** Sums the usage, reservations and limits of a group of tasks. */
final class UsageTotal {
  private int tasks;
  private int sampled;
  private ResourceAmount usage = ResourceAmount.getDefaultInstance();
  private ResourceAmount reserved = ResourceAmount.getDefaultInstance();
  private ResourceAmount limit = ResourceAmount.getDefaultInstance();
  private boolean cpuUnlimited;
  private boolean memoryUnlimited;

  void add(Task task, Optional<ResourceAmount> sample) {
    tasks++;
    if (sample.isPresent()) {
      sampled++;
      usage = sum(usage, sample.get());
    }
    var resources = task.template().spec().getResources();
    reserved = sum(reserved, amount(resources.getReservations()));
    limit = sum(limit, amount(resources.getLimits()));
    cpuUnlimited |= resources.getLimits().getNanoCpus() <= 0;
    memoryUnlimited |= resources.getLimits().getMemoryBytes() <= 0;
  }

  int tasks() {
    return tasks;
  }

  int sampled() {
    return sampled;
  }

  /** Returns empty if there are tasks and none was sampled, because 0 would be misleading. */
  Optional<ResourceAmount> usage() {
    return tasks > 0 && sampled == 0 ? Optional.empty() : Optional.of(usage);
  }

  ResourceAmount reserved() {
    return reserved;
  }

  ResourceAmount limit() {
    return amount(
        cpuUnlimited ? 0 : limit.getNanoCpus(), memoryUnlimited ? 0 : limit.getMemoryBytes());
  }

  static ResourceAmount amount(Resources resources) {
    return amount(resources.getNanoCpus(), resources.getMemoryBytes());
  }

  /** Replaces negative values with 0. */
  static ResourceAmount amount(long nanoCpus, long memoryBytes) {
    return ResourceAmount.newBuilder()
        .setNanoCpus(Math.max(0, nanoCpus))
        .setMemoryBytes(Math.max(0, memoryBytes))
        .build();
  }

  private static ResourceAmount sum(ResourceAmount one, ResourceAmount other) {
    return amount(
        saturatedSum(one.getNanoCpus(), other.getNanoCpus()),
        saturatedSum(one.getMemoryBytes(), other.getMemoryBytes()));
  }

  private static long saturatedSum(long one, long other) {
    return one > Long.MAX_VALUE - other ? Long.MAX_VALUE : one + other;
  }
}
