package dev.swarm.core.operation.image;

import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.Service;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Controller;
import dev.swarm.core.store.plan.Key;
import dev.swarm.core.store.plan.Plan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The controller that removes the pushed images that nothing has needed for a while. Its timer runs
 * only while there are pushed images.
 */
public final class PushedImageCollector implements Controller<PushedImageCollector.AllImages> {
  /** Also how long an unused image stays after a newer push of its name. */
  static final Duration INTERVAL = Duration.ofMinutes(10);

  /** How long a name's newest version stays unused. */
  static final Duration CURRENT_UNUSED_MAX = Duration.ofHours(24);

  /** An image's record can take 10 KiB of a Raft entry. */
  private static final int CHANGES_MAX = 50;

  /** The only work queue key. */
  public record AllImages() implements Key {
    @Override
    public String describe(Snapshot snapshot) {
      return "pushed images";
    }
  }

  @Override
  public Class<AllImages> keys() {
    return AllImages.class;
  }

  @Override
  public Stream<AllImages> all(Snapshot snapshot) {
    return PushControl.all(snapshot).limit(1).map(image -> new AllImages());
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super AllImages> wake) {
    if (!now.table(StoredKinds.PUSHED_IMAGES).isEmpty()
        && (!delta.of(StoredKinds.PUSHED_IMAGES).isEmpty()
            || delta.services().stream()
                .anyMatch(service -> !images(service.before()).equals(images(service.after()))))) {
      wake.accept(new AllImages());
    }
  }

  private static List<String> images(Optional<Service> service) {
    return service.stream()
        .flatMap(one -> Stream.concat(Stream.of(one.spec()), one.previous().stream()))
        .map(spec -> spec.getTask().getContainer().getImage())
        .filter(PushedReference::isPushed)
        .toList();
  }

  @Override
  public Plan reconcile(Snapshot snapshot, AllImages key, Instant now) {
    if (snapshot.table(StoredKinds.PUSHED_IMAGES).isEmpty()) {
      return Plan.NOTHING;
    }
    Map<String, String> needed = NeededImages.specs(snapshot);
    // Tasks are many, so they are checked only before a removal.
    Map<String, String> running =
        PushControl.all(snapshot).anyMatch(image -> !expiry(image).isAfter(now))
            ? NeededImages.ofCluster(snapshot)
            : Map.of();
    Plan.Builder plan = Plan.builder().wakeAt(now.plus(INTERVAL));
    // Only the changes are sorted, because an image's ID takes a hash to compute.
    SortedMap<String, Change> changesById = new TreeMap<>();
    for (PushedImage image : PushControl.all(snapshot).toList()) {
      boolean isNeeded = needed.containsKey(image.digest());
      boolean expired = !expiry(image).isAfter(now);
      if (isNeeded != (image.unusedSinceMillis() == 0)
          || (expired && running.containsKey(image.digest()))) {
        changesById.put(
            image.id(),
            new Change.Put<>(
                StoredKinds.PUSHED_IMAGES,
                image.withUse(image.current(), isNeeded ? 0 : now.toEpochMilli())));
      } else if (expired) {
        changesById.put(image.id(), new Change.Remove(StoredKinds.PUSHED_IMAGES, image.id()));
      } else {
        plan.wakeAt(expiry(image));
      }
    }
    changesById.values().stream()
        .limit(CHANGES_MAX)
        .forEach(change -> plan.add(new Command.Make(change, Cause.Plain.DUE)));
    return plan.build();
  }

  private static Instant expiry(PushedImage image) {
    return image.unusedSinceMillis() == 0
        ? Instant.MAX
        : Instant.ofEpochMilli(image.unusedSinceMillis())
            .plus(image.current() ? CURRENT_UNUSED_MAX : INTERVAL);
  }
}
