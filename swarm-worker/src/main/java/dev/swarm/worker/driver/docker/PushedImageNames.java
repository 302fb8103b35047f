package dev.swarm.worker.driver.docker;

import dev.swarm.core.model.PushedImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Caches the engine's names of images by public digest, because a listing takes time for each
 * image. An occasional new listing drops the images that were removed. Thread-safe.
 */
final class PushedImageNames {
  static final int PULLS_PER_LISTING = 100;

  private final Supplier<Optional<Map<String, String>>> listing;
  private final Map<String, String> names = new ConcurrentHashMap<>();
  private final AtomicInteger pullsUntilListing = new AtomicInteger();

  /** {@code listing} asks the engine for its images' names, by the digests of their manifests. */
  PushedImageNames(Supplier<Optional<Map<String, String>>> listing) {
    this.listing = listing;
  }

  /** The image may have been removed since. */
  Optional<String> find(String publicDigest) {
    if (pullsUntilListing.get() <= 0) {
      refresh();
    }
    return Optional.ofNullable(names.get(publicDigest));
  }

  void pulled(String publicDigest, String name) {
    names.put(publicDigest, name);
    pullsUntilListing.decrementAndGet();
  }

  private void refresh() {
    // The listing may lack an image that is pulled meanwhile.
    Map<String, String> removed = new HashMap<>(names);
    Optional<Map<String, String>> listed = listing.get();
    if (listed.isEmpty()) {
      return;
    }
    for (Map.Entry<String, String> image : listed.get().entrySet()) {
      String digest = PushedImage.publicDigest(image.getKey());
      names.putIfAbsent(digest, image.getValue());
      removed.remove(digest);
    }
    removed.forEach(names::remove);
    pullsUntilListing.set(PULLS_PER_LISTING);
  }
}
