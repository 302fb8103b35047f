package dev.swarm.compose.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.TakeoverFixture;
import dev.swarm.compose.mount.ProjectOptions;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.testing.FakeProjectCluster;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.ImageVolumes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateImagesTest {
  @TempDir Path folder;
  private final List<String> warnings = new ArrayList<>();
  private Optional<Boolean> answer = Optional.empty();
  private final FakeProjectCluster cluster =
      new FakeProjectCluster() {
        @Override
        public Optional<ImageLookups> userLogin() {
          return Optional.of(
              new ImageLookups(
                  name -> ImageLookup.newBuilder().setDigest(TakeoverFixture.OLD).build(),
                  name -> "login"));
        }

        @Override
        public Optional<Boolean> ask(String question) {
          return answer;
        }

        @Override
        public void warn(String line) {
          warnings.add(line);
        }
      };

  /** Returns the login that the deploy stores. */
  private String deploy() throws IOException {
    ComposeFixture.write(folder, "== compose.yaml\nservices: {db: {image: team/db}}");
    return new ProjectDeploy(
            TakeoverFixture.read(folder).contents(),
            DeployRequest.newBuilder().setStack("app").build(),
            new ImageLookups(
                name -> ImageLookup.newBuilder().setError("denied").build(), name -> ""),
            ResolveImage.CHANGED,
            ProjectOptions.DEFAULTS,
            cluster)
        .prepare()
        .getSpec()
        .getServices(0)
        .getRegistryAuth();
  }

  @Test
  void imageThatNoNodeCanPullNamesTheFlag() {
    cluster.image.setState(ImageVolumes.State.UNAVAILABLE);

    assertTrue(
        assertThrows(ComposeError.class, this::deploy).toString().contains("without your login"));
  }

  @Test
  void loginForAnImageThatTheNodeStillHasIsStoredOnlyOnRequest() throws IOException {
    assertEquals("", deploy());
    assertLinesMatch(List.of("db: .* pass --with-registry-auth"), warnings);

    answer = Optional.of(true);
    assertEquals("login", deploy());
  }
}
