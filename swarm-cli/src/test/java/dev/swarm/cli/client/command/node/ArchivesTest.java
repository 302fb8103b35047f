package dev.swarm.cli.client.command.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.Sha256;
import dev.swarm.core.install.setup.Distribution;
import dev.swarm.core.install.setup.Distribution.Format;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ArchivesTest {
  private static final String ARM64_ELF = "\177ELF" + "\0".repeat(14) + "\267\0";

  @TempDir Path directory;

  /** Packs a small distribution with the system's tar, and returns the file's bytes. */
  private String tar(String root, String version) throws IOException {
    Path tree = Files.createTempDirectory(directory, "tree");
    Map<String, String> files =
        Map.of(
            "bin/swarm",
            "",
            "systemd/swarm.service",
            "",
            "systemd/swarm.socket",
            "",
            "runtime/bin/java",
            ARM64_ELF + "GLIBC_2.2.5\0GLIBC_2.17\0",
            "runtime/lib/libjvm.so",
            ARM64_ELF + "GLIBC_2.9\0GLIBC_2.38\0",
            "lib/daemon/swarm-cli-" + version + ".jar",
            "");
    for (Map.Entry<String, String> file : files.entrySet()) {
      Path path = tree.resolve(root).resolve(file.getKey());
      Files.createDirectories(path.getParent());
      Files.writeString(path, file.getValue(), ISO_8859_1);
    }
    Process tar = new ProcessBuilder("tar", "-czf", "-", "-C", tree.toString(), root).start();
    return new String(tar.getInputStream().readAllBytes(), ISO_8859_1);
  }

  private Archives read(String... contents) throws IOException {
    List<Path> files = new ArrayList<>();
    for (String content : contents) {
      files.add(Files.writeString(directory.resolve("file" + files.size()), content, ISO_8859_1));
    }
    return Archives.read(files);
  }

  private void assertRefused(String message, String... contents) {
    String error = assertThrows(IOException.class, () -> read(contents)).toString();
    assertTrue(error.contains(message), error);
  }

  private static String arMember(String name, String content) {
    return "%-48s%-10d`\n".formatted(name, content.length())
        + content
        + "\n".repeat(content.length() % 2);
  }

  @Test
  void theContentGivesTheFormatVersionPlatformAndChecksum() throws IOException {
    String deb =
        "!<arch>\n"
            + arMember("control.tar.gz", "odd")
            + arMember("data.tar.gz", tar("./usr/lib/swarm", "1.2.3"));
    Archives archives = read(tar("swarm", "1.2.3"), deb);
    assertEquals(
        List.of(
            new Distribution("file0", Format.TAR, "1.2.3", "arm64", 38, 1),
            new Distribution("file1", Format.DEB, "1.2.3", "arm64", 38, 1)),
        archives.distributions());
    assertEquals(
        Optional.of(HexFormat.of().formatHex(Sha256.of(deb.getBytes(ISO_8859_1)))),
        archives.get(archives.distributions().getLast()).sha256());
  }

  @Test
  void damagedForeignAndMixedArchivesAreRefused() throws IOException {
    String good = tar("swarm", "1.2.3");
    for (int length = 0; length < good.length(); length++) {
      assertRefused("cannot use the archive", good.substring(0, length));
    }
    char[] wrongChecksum = good.toCharArray();
    wrongChecksum[good.length() - 8] = (char) (good.charAt(good.length() - 8) ^ 1);
    assertRefused("cannot use the archive", new String(wrongChecksum));
    assertRefused("cannot use the archive", "<html>Not found</html>");
    assertRefused("it lacks bin/swarm", tar("opt/swarm", "1.2.3"));
    assertRefused("use archives of one version", good, tar("swarm", "1.2.4"));
  }
}
