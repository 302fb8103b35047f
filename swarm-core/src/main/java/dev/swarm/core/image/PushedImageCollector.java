package dev.swarm.core.image;

import dev.swarm.core.model.Cause;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.plan.Command;
import dev.swarm.core.plan.Controller;
import dev.swarm.core.plan.Key;
import dev.swarm.core.plan.Plan;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The controller that removes the pushed images that nothing has needed for a while. It runs on a
 * timer, and only while there are such images, so that changes to services cost nothing.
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
    return PushControl.all(snapshot).limit(1).map(_ -> new AllImages());
  }

  @Override
  public void wake(Snapshot now, Delta delta, Consumer<? super AllImages> wake) {
    if (!delta.of(StoredKinds.PUSHED_IMAGES).isEmpty()) {
      wake.accept(new AllImages());
    }
  }

  @Override
  public Plan reconcile(Snapshot snapshot, AllImages key, Instant now) {
    if (snapshot.table(StoredKinds.PUSHED_IMAGES).isEmpty()) {
      return Plan.NOTHING;
    }
    Map<String, String> needed = NeededImages.ofCluster(snapshot);
    Plan.Builder plan = Plan.builder().wakeAt(now.plus(INTERVAL));
    PushControl.all(snapshot)
        .sorted(Comparator.comparing(PushedImage::id))
        .flatMap(
            image -> change(image, needed.containsKey(image.digest()), now.toEpochMilli()).stream())
        .limit(CHANGES_MAX)
        .forEach(change -> plan.add(new Command.Make(change, Cause.Plain.DUE)));
    return plan.build();
  }

  private static Optional<Change> change(PushedImage image, boolean needed, long nowMillis) {
    if (needed != (image.unusedSinceMillis() == 0)) {
      return Optional.of(
          new Change.Put<>(
              StoredKinds.PUSHED_IMAGES, image.withUse(image.current(), needed ? 0 : nowMillis)));
    }
    Duration limit = image.current() ? CURRENT_UNUSED_MAX : INTERVAL;
    return needed || nowMillis - image.unusedSinceMillis() < limit.toMillis()
        ? Optional.empty()
        : Optional.of(new Change.Remove(StoredKinds.PUSHED_IMAGES, image.id()));
  }
}
