package dev.swarm.core.placement.scheduler;

import dev.swarm.core.data.volume.DataWaits;
import dev.swarm.core.data.volume.VolumeRule;
import dev.swarm.core.data.volume.VolumeRule.Home;
import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.Drain;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.RestartDelay;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.RescheduleDelay;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.placement.scheduler.VolumeAffinity.Choice;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.SoleWriters;
import dev.swarm.core.store.VolumeNames;
import dev.swarm.core.store.VolumeUsers;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides how long a task waits for a node that has its data but cannot run it. */
record VolumeTimeouts(Snapshot snapshot, Service service, VolumeRule rule, Instant now) {
  Choice waitForData(Task task, Node node, List<Home> homes, String reason) {
    // After a drain, tasks that return first may fill the node, or a service it needs may not be
    // back yet.
    boolean unlimited =
        wasDrainedFrom(task, node) || (!node.isDown() && !VolumeUsers.admits(service, node));
    return waitFor(
        task, node, reason, unlimited ? RescheduleDelay.NEVER : delay(task, node, homes));
  }

  /** A drain that was asked to keep the node's volumes has no time limit. */
  Choice waitForDrained(Task task, Node node, List<Home> homes, String reason) {
    boolean unlimited = node.drain().filter(Drain::keepVolumes).isPresent();
    return waitFor(
        task, node, reason, unlimited ? RescheduleDelay.NEVER : delay(task, node, homes));
  }

  /** A held task waits for its slot's earlier tasks after its assignment, with its image pulled. */
  Optional<Choice.Wait> waitForEarlierWriter(Task task) {
    Optional<Choice.Wait> forAddress = new AddressWaits(snapshot, service, now).of(task);
    if (forAddress.isPresent()) {
      return forAddress;
    }
    return SoleWriters.earlierWriter(snapshot, service, task, now)
        .filter(old ->
            !(task.isHeld()
                && old.serviceId().equals(service.id())
                && old.slot().equals(task.slot())))
        .map(old ->
            new Choice.Wait(
                DataWaits.forEarlierWriter(snapshot, old),
                SoleWriters.freeAt(snapshot, service, old)));
  }

  /**
   * The users of a single volume leave it together: when its node is Down, after the longest wait
   * of its writers.
   */
  private RescheduleDelay delay(Task task, Node node, List<Home> homes) {
    List<Service> others =
        homes.stream()
            .filter(home ->
                home.node().equals(node.id())
                    && !rule.isShared(home)
                    && Volumes.isSingle(snapshot, home.volume()))
            .flatMap(home -> Volumes.users(snapshot, home.volume()).stream())
            .filter(user ->
                user.writes()
                    && user.admits(node)
                    && (user.replicas() > 1 || !user.service().id().equals(service.id())))
            .map(VolumeUsers.User::service)
            .toList();
    boolean reads = VolumeNames.written(task.template()).isEmpty();
    // The data of a full or paused node can be moved, so a default timeout does not give it up.
    boolean full =
        node.isReady()
            && !node.lacksItsEngine()
            && !homes.stream().allMatch(rule::isShared)
            && RescheduleDelay.configured(service.spec().getAnnotations()).isEmpty();
    if (node.isDown() ? reads && !others.isEmpty() : reads || full || !others.isEmpty()) {
      return RescheduleDelay.NEVER;
    }
    return Stream.concat(Stream.of(service), others.stream())
        .map(writer -> VolumeRule.delay(snapshot, writer, Storage.LOCAL))
        .max(Comparator.comparing(delay -> delay.endsAt(now)))
        .orElseThrow();
  }

  Choice waitFor(Task task, Node node, String reason, RescheduleDelay delay) {
    Instant start = node.isDown() ? node.status().since() : waitingSince(task, reason);
    Instant until = delay.endsAt(start);
    return now.isBefore(until)
        ? new Choice.Wait(reason, until)
        : new Choice.TimedOut(Optional.of(reason).filter(_ -> !node.isDown()));
  }

  /**
   * The wait counts from when the task's status got this reason. A task that has long waited for
   * something else would otherwise lose its data to a brief problem, such as a leader election.
   */
  private Instant waitingSince(Task task, String reason) {
    Instant since = task.status().err().equals(reason) ? task.since() : now;
    Instant due = RestartDelay.dueAt(task);
    return due.isAfter(since) ? due : since;
  }

  private static boolean wasDrainedFrom(Task task, Node node) {
    Cause cause = task.attempt().cause();
    return cause.equals(new Cause.Drained(node.id()))
        || cause.equals(new Cause.DrainDeadline(node.id()));
  }
}
