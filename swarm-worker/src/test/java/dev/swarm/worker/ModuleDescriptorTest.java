package dev.swarm.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ModuleDescriptorTest {
  private static final Path SOURCES = Path.of("src/main/java");

  @Test
  void exportsExactlyThePackagesWithPublicApi() throws IOException {
    Set<String> api = new TreeSet<>();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readAllLines(file).contains("@PublicApi")) {
          api.add(SOURCES.relativize(file.resolveSibling("")).toString().replace('/', '.'));
        }
      }
    }
    Set<String> exported = new TreeSet<>();
    Pattern.compile("exports ([\\w.]+);")
        .matcher(Files.readString(Path.of("src/main/module/module-info.java")))
        .results()
        .forEach(match -> exported.add(match.group(1)));

    assertEquals(api, exported);
  }
}
