package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.model.PushedImage;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PushedImageNamesTest {
  private static final String MANIFEST = "sha256:" + "a".repeat(64);
  private static final String PRESENT = PushedImage.publicDigest(MANIFEST);

  private final PushedImageNames names = new PushedImageNames(this::list);
  private Runnable duringListing = () -> {};
  private int listings;

  private Optional<Map<String, String>> list() {
    listings++;
    duringListing.run();
    return Optional.of(Map.of(MANIFEST, "present"));
  }

  @Test
  void removedImagesAreForgottenAfterManyPulls() {
    for (int i = 0; i < PushedImageNames.PULLS_PER_LISTING; i++) {
      assertEquals(Optional.empty(), names.find("digest" + i));
      names.pulled("digest" + i, "removed");
    }
    assertEquals(1, listings);

    assertEquals(Optional.empty(), names.find("digest0"));
    assertEquals(Optional.of("present"), names.find(PRESENT));
    assertEquals(2, listings);
  }

  @Test
  void imageThatIsPulledDuringAListingIsKept() {
    duringListing = () -> names.pulled("digest", "new");

    assertEquals(Optional.of("new"), names.find("digest"));
  }
}
