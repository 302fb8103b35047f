package dev.swarm.compose;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ComposeFileTest {
  @TempDir Path folder = Path.of("");

  private Path write(String name, String text) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(folder.resolve("prod"));
    return Files.writeString(file, text);
  }

  @Test
  void laterFilesOverrideEarlierOnesAndPathsAreRelativeToTheFirst() throws IOException {
    write("key", "secret");
    Path base = write("base.yml", "services: {web: {image: 'nginx:${TAG}', scale: 1}}");
    Path prod = write("prod/a.yml", "services: {web: {scale: 3}}\nsecrets: {key: {file: key}}");

    StackSpec stack =
        ComposeFile.read(List.of(base, prod), Map.of("TAG", "1")).toSpec("shop", false);

    ServiceSpec web = stack.getServices(0).getSpec();
    assertEquals("shop_web", web.getAnnotations().getName());
    assertEquals("nginx:1", web.getTask().getContainer().getImage());
    assertEquals(3, web.getReplicated().getReplicas());
    assertEquals("secret", stack.getSecrets(0).getData().toStringUtf8());
  }

  @Test
  void givenVariablesReplaceTheProcessEnvironment() throws IOException {
    Path file = write("a.yml", "configs: {c: {content: '${PATH:-unset}'}}");

    assertEquals(System.getenv().getOrDefault("PATH", "unset"), config(ComposeFile.read(file)));
    assertEquals("unset", config(ComposeFile.read(List.of(file), Map.of())));
  }

  @Test
  void variablesThatChangeAfterReadingHaveNoEffect() throws IOException {
    Map<String, String> variables = new HashMap<>(Map.of("A", "1"));
    byte[] yaml = "configs: {c: {environment: A}}".getBytes(UTF_8);
    ComposeFile file = ComposeFile.read(new ByteArrayInputStream(yaml), variables);
    variables.clear();

    assertEquals("1", config(file));
  }

  private static String config(ComposeFile file) {
    return file.toSpec("shop", false).getConfigs(0).getData().toStringUtf8();
  }

  @Test
  void warningsNameTheIgnoredKeys() throws IOException {
    Path file = write("a.yml", "services: {web: {image: x, build: ., links: [db]}}");

    assertEquals(
        List.of("Ignoring unsupported options: build, links"), ComposeFile.read(file).warnings());
  }

  @Test
  void invalidFileThrowsComposeErrorWithFileAndLine() throws IOException {
    Path syntax = write("a.yml", "services:\n  web: {tty: 1}");
    assertEquals(
        syntax + ":2:14: services.web.tty: must be true or false, not a number",
        assertThrows(ComposeError.class, () -> ComposeFile.read(syntax)).getMessage());

    Path secret = write("b.yml", "secrets:\n  s: {file: gone}");
    ComposeFile file = ComposeFile.read(secret);
    assertEquals(
        "%s:2:13: secrets.s.file: open %s: no such file or directory"
            .formatted(secret, folder.resolve("gone")),
        assertThrows(ComposeError.class, () -> file.toSpec("shop", false)).getMessage());
  }

  @Test
  void unreadableFileThrowsIoException() throws IOException {
    Path binary = Files.write(folder.resolve("a.yml"), new byte[] {'a', (byte) 0xff, 0, 1});
    for (Path file : List.of(folder.resolve("gone.yml"), folder, binary)) {
      String message =
          String.valueOf(
              assertThrows(IOException.class, () -> ComposeFile.read(file)).getMessage());
      assertTrue(message.contains(file.toString()), message);
    }
  }

  @Test
  void noFileOrAnInvalidStackNameIsAnIllegalArgument() throws IOException {
    ComposeFile file = ComposeFile.read(write("a.yml", "services: {}"));

    assertThrows(IllegalArgumentException.class, () -> file.toSpec("a b", false));
    assertThrows(IllegalArgumentException.class, () -> ComposeFile.read(List.of(), Map.of()));
  }
}
