package dev.swarm.cli.e2e.embedding;

import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the tests of {@code examples/embedding/copies}, which limit each recovery to 30 s. */
@FullSuiteOnly
@Tag("alone")
final class CopiesExampleIT {
  @TempDir Path directory;

  @Test
  void shardsWorkAfterAnUpgradeARollbackAndTheLossOfThePeersDisks() throws IOException {
    run("shardsWorkAfterAnUpgradeARollbackAndTheLossOfThePeersDisks");
  }

  @Test
  void frozenCopyOfAFormerSwarmWritesNothingWhenItResumes() throws IOException {
    run("frozenCopyOfAFormerSwarmWritesNothingWhenItResumes");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void shardsWorkAfterStepsInRandomOrder(long seed) throws IOException {
    run("shardsWorkAfterStepsInRandomOrder", "-Dseeds.first=" + seed);
  }

  private void run(String method, String... options) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.addAll(List.of("-pl", "copies", "test", "-Dtest=RedeployTest#" + method));
    ExampleProject.build(directory, arguments);
  }
}
