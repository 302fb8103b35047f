package dev.swarm.worker.driver.docker;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.core.api.Clock;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.io.Disk;
import dev.swarm.core.base.io.Reason;
import dev.swarm.v1.PulledImage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable record of the images that Swarm pulled onto this node, by image ID. A lost record
 * only keeps its image from being removed, so disk errors are logged and ignored. Thread-safe.
 */
final class PulledImages {
  private static final Logger LOG = LoggerFactory.getLogger(PulledImages.class);
  private static final String SHA256 = "sha256:";

  /** Limits the writes for an image in constant use. A restart forgets this much of its use. */
  private static final Duration SAVE_USE_EVERY = Duration.ofHours(1);

  private final Disk disk;
  private final Clock clock;
  private final Map<String, PulledImage> images = new HashMap<>();
  private final Map<String, Long> savedUse = new HashMap<>();

  PulledImages(Disk disk, Clock clock) {
    this.disk = disk;
    this.clock = clock;
    try {
      disk.readAll().forEach(this::restore);
    } catch (IOException e) {
      LOG.warn("cannot read which images Swarm pulled, so they are kept: {}", Reason.of(e));
    }
  }

  private void restore(String name, byte[] bytes) {
    try {
      PulledImage image = PulledImage.parseFrom(bytes);
      images.put(SHA256 + name, image);
      savedUse.put(SHA256 + name, image.getLastUsedMillis());
    } catch (InvalidProtocolBufferException e) {
      LOG.warn("the record of image {} is damaged, so the image is kept", name);
    }
  }

  synchronized Set<String> ids() {
    return Set.copyOf(images.keySet());
  }

  /** Records that a pull of {@code reference} gave the image {@code id}. */
  synchronized void add(String id, String reference) {
    if (!ImageReference.isId(id)) {
      return;
    }
    PulledImage.Builder image =
        images.getOrDefault(id, PulledImage.getDefaultInstance()).toBuilder();
    if (!image.getReferencesList().contains(reference)) {
      image.addReferences(reference);
      savedUse.remove(id);
    }
    images.put(id, image.build());
    markUsed(id);
  }

  /** Records a use of the image, if Swarm pulled it. */
  synchronized void markUsed(String id) {
    PulledImage known = images.get(id);
    if (known == null) {
      return;
    }
    long now = clock.now().toEpochMilli();
    PulledImage image = known.toBuilder().setLastUsedMillis(now).build();
    images.put(id, image);
    Long saved = savedUse.get(id);
    if (saved == null || Math.abs(now - saved) >= SAVE_USE_EVERY.toMillis()) {
      try {
        disk.put(id.substring(SHA256.length()), image.toByteArray());
        savedUse.put(id, now);
      } catch (IOException e) {
        LOG.warn("cannot record that Swarm pulled image {}: {}", id, Reason.of(e));
      }
    }
  }

  synchronized void forget(String id) {
    images.remove(id);
    savedUse.remove(id);
    try {
      disk.remove(id.substring(SHA256.length()));
    } catch (IOException e) {
      LOG.warn("cannot delete the record of image {}: {}", id, Reason.of(e));
    }
  }

  /**
   * Returns when an image was last used, if it is Swarm's. An image that has another tag or
   * repository than those pulled is not: someone else wants it too.
   */
  synchronized Optional<Instant> lastUse(String id, List<String> names) {
    PulledImage image = images.get(id);
    if (image == null || !names.stream().allMatch(name -> isExplained(name, image))) {
      return Optional.empty();
    }
    if (image.getLastUsedMillis() > clock.now().toEpochMilli()) {
      markUsed(id); // the clock was wrong, and the image would not age until that time
    }
    return Optional.ofNullable(images.get(id))
        .map(now -> Instant.ofEpochMilli(now.getLastUsedMillis()));
  }

  /** A pull by tag also adds a digest to the repository. A pull by digest adds no tag. */
  private static boolean isExplained(String name, PulledImage image) {
    Function<String, String> key =
        ImageReference.isTagOnly(name)
            ? ImageReference::normalized
            : text -> ImageReference.parse(text).familiar().name();
    return image.getReferencesList().stream().map(key).anyMatch(key.apply(name)::equals);
  }
}
