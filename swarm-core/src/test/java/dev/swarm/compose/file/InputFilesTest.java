package dev.swarm.compose.file;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.build.ProjectImages;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class InputFilesTest {
  @TempDir Path folder;

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void pipesAreReadOnceForAllTheirUses() throws Exception {
    pipe("vars", "A=1");
    pipe("key", "secret");
    pipe(
        "compose.yaml",
        """
        services:
          a: {image: a$A, env_file: vars, label_file: ./vars, secrets: [key]}
          b: {build: {secrets: [key]}, env_file: [{path: vars, format: raw}]}
        secrets: {key: {file: key}}
        """);
    InputFiles inputs = new InputFiles();
    for (Path directory :
        List.of(folder, Files.createSymbolicLink(folder.resolve("link"), folder))) {
      ComposeFile file =
          ComposeFile.project(directory, inputs)
              .variables(Map.of())
              .envFile(Path.of("vars"))
              .read();
      StackSpec spec = file.toSpec("app", true);
      assertEquals("secret", spec.getSecrets(0).getData().toStringUtf8());
      assertEnvironment(spec);

      Map<String, String> variables = new HashMap<>();
      var _ =
          new ProjectImages(file.contents(), StackNamespace.named("app"), List.of())
              .arguments("b", "", variables);
      assertEquals(List.of("secret"), List.copyOf(variables.values()));
    }
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void servicesOfAStackShareAPipe() throws Exception {
    pipe("vars", "A=1");
    pipe("stack.yaml", "services: {a: &a {image: a, env_file: vars}, b: *a}");
    assertEnvironment(ComposeFile.read(folder.resolve("stack.yaml")).toSpec("app", false));
  }

  private static void assertEnvironment(StackSpec spec) {
    for (StackService service : spec.getServicesList()) {
      assertEquals(List.of("A=1"), service.getSpec().getTask().getContainer().getEnvList());
    }
  }

  private void pipe(String name, String content) throws Exception {
    Path file = folder.resolve(name);
    assertEquals(0, new ProcessBuilder("mkfifo", file.toString()).start().waitFor());
    Thread.ofPlatform().daemon().start(new FutureTask<>(() -> Files.writeString(file, content)));
  }
}
