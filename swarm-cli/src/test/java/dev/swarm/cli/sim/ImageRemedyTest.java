package dev.swarm.cli.sim;

import dev.swarm.cli.remedy.Follows;
import dev.swarm.cli.remedy.Repairs;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.operation.image.ImageCopies;
import dev.swarm.core.operation.image.ImageSpace;
import dev.swarm.core.operation.image.PushControl;
import dev.swarm.core.report.health.ProblemKind;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.StoredImages;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Follows the remedies for pushed images. */
class ImageRemedyTest extends SimRemedyScenario {
  private static final long DISK_BYTES = 10L << 30;
  private static final long IMAGE_BYTES = DISK_BYTES / 2;

  @Test
  @Repairs(ProblemKind.IMAGE_MISSING)
  void pushingTheImageAgainReplacesItsLostBlobs() {
    simulate(
        "",
        () -> {
          run("swarm image push web:0\nswarm service create --name=web web:0 serve");
          health.images = state -> stored(pushes() > 1 ? digests(state) : List.of(), "");
          repair(remedy -> remedy.with("IMAGE", "web:0").run());
        });
  }

  @Test
  @Repairs(ProblemKind.IMAGE_STORAGE_FULL)
  @Follows("ImageSpace: its disk must keep")
  void removingAnImageMakesRoom() {
    simulate(
        "",
        () -> {
          run("swarm image push web:0\nswarm image push old:0");
          health.images =
              state -> {
                long used = IMAGE_BYTES * digests(state).size();
                ImageSpace space = new ImageSpace(used, DISK_BYTES - used, DISK_BYTES);
                return stored(digests(state), space.refusal(state, 0).orElse(""));
              };
          repair(remedy -> remedy.completing("swarm image rm", "old:0").run());
        });
  }

  private long pushes() {
    return simulation
        .history()
        .operations()
        .filter(one -> one.is("swarm image push") && one.mentions("web:0"))
        .count();
  }

  private static List<String> digests(Snapshot state) {
    return PushControl.all(state).map(PushedImage::digest).toList();
  }

  private ImageCopies stored(List<String> digests, String spaceRefusal) {
    return new ImageCopies(
        Map.of(
            simulation.manager(0).nodeId(),
            StoredImages.newBuilder()
                .addAllDigests(digests)
                .setSpaceRefusal(spaceRefusal)
                .build()));
  }
}
