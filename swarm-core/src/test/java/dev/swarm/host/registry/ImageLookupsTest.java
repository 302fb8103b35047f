package dev.swarm.host.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.core.api.ResolveImage;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.StackSpec;
import java.util.List;
import java.util.concurrent.Phaser;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class ImageLookupsTest {
  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void differentImagesAreLookedUpTogetherAndOnce() {
    Phaser both = new Phaser(2);
    StackSpec stack =
        lookUp(
            image -> {
              both.arriveAndAwaitAdvance();
              return ImageLookup.newBuilder().setDigest(image).build();
            },
            "a:1",
            "b:1",
            "a:1");

    assertEquals(
        List.of("a:1", "b:1", "a:1"),
        stack.getServicesList().stream().map(each -> each.getImageLookup().getDigest()).toList());
    assertEquals(1, both.getPhase());
  }

  @Test
  void theCallerGetsTheExceptionOfALookup() {
    assertThrows(
        UnsupportedOperationException.class,
        () ->
            lookUp(
                _ -> {
                  throw new UnsupportedOperationException();
                },
                "a:1"));
  }

  private static StackSpec lookUp(Function<String, ImageLookup> registry, String... images) {
    StackSpec.Builder stack = StackSpec.newBuilder();
    for (String image : images) {
      stack
          .addServicesBuilder()
          .getSpecBuilder()
          .getTaskBuilder()
          .getContainerBuilder()
          .setImage(image);
    }
    return new ImageLookups(registry, _ -> "").addTo(stack.build(), ResolveImage.ALWAYS, List::of);
  }
}
