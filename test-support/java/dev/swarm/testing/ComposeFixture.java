package dev.swarm.testing;

import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;

/** Loads Compose text as the stack {@code app}, with fixed variables and declared objects. */
public final class ComposeFixture {
  public static final Map<String, String> VARIABLES =
      Map.of("TAG", "1.27", "EMPTY", "", "HOME", "/root", "COUNT", "4", "YES", "yes");

  public static final String DECLARED =
      """

      networks: {back: {}, out: {external: true}, named: {name: mine}}
      volumes:
        data:
        nfs: {driver: local, driver_opts: {type: nfs}, labels: {a: b}}
        out: {external: true, name: real}
      secrets: {key: {environment: TAG}, pin: {external: {name: pincode}}}
      configs: {motd: {content: hello}, cred: {content: "{}"}}
      """;

  private ComposeFixture() {}

  public static ComposeProject project(String yaml) throws IOException {
    var in = new ByteArrayInputStream(yaml.getBytes(StandardCharsets.UTF_8));
    return ComposeProject.load(List.of("-"), in, VARIABLES, true);
  }

  public static ServiceSpec web(String keys) throws IOException {
    String image =
        keys.startsWith("image:") || keys.startsWith("runtime:") ? "" : "    image: nginx\n";
    return spec("services:\n  web:\n" + image + keys.indent(4) + DECLARED).getServices(0).getSpec();
  }

  public static StackSpec spec(String yaml) throws IOException {
    return ComposeFile.of(project(yaml)).toSpec("app", false);
  }

  /** Writes files, each of which starts with a line {@code == PATH}, and returns the directory. */
  public static Path write(Path directory, String files) throws IOException {
    String[] parts = files.split("(?m)^== ", -1);
    for (int i = 1; i < parts.length; i++) {
      String[] part = parts[i].split("\n", 2);
      Path file = directory.resolve(part[0]);
      Files.createDirectories(file.resolveSibling(""));
      Files.setPosixFilePermissions(
          Files.writeString(file, part[1]), PosixFilePermissions.fromString("rw-r--r--"));
    }
    return directory;
  }
}
