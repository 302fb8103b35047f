package dev.swarm.compose.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DockerfileImagesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM --platform=linux/amd64 \\\n  base",
        "FROM \\ \r\n  # a comment\r\n\r\n  base AS one\r\nCOPY --from=one /a /a",
        "# syntax=docker/dockerfile:1\n# escape=`\nFROM `\n  base",
        "ARG TAG=latest \\\n  NAME=base\nFROM $NAME:$TAG",
        "FROM base\nRUN echo \\\n  from other"
      })
  void continuedLinesAreOneInstruction(String dockerfile) {
    assertEquals(Set.of("base:latest"), DockerfileImages.of(dockerfile, Map.of()));
  }

  @Test
  void variablesOfTheBuilderAndAlternativeValuesAreExpanded() {
    String prefixed = "ARG R\nFROM ${R:+$R/}base";
    assertEquals(Set.of("base:latest"), DockerfileImages.of(prefixed, Map.of()));
    assertEquals(Set.of("team/base:latest"), DockerfileImages.of(prefixed, Map.of("R", "team")));
    assertTrue(
        DockerfileImages.of("FROM base:$TARGETARCH", Map.of())
            .containsAll(Set.of("base:amd64", "base:arm64")));
  }

  @Test
  void heredocIsToldFromAShift() {
    assertTrue(DockerfileImages.hasHeredoc("FROM a\nCOPY <<-'EOF' /a\ntext\nEOF"));
    assertTrue(DockerfileImages.hasHeredoc("FROM a\nRUN cat <<EOF >/a\ntext\nEOF"));
    assertFalse(DockerfileImages.hasHeredoc("FROM a\nRUN echo $((1 << 2))"));
  }

  @Test
  void fileWithAByteOrderMarkAndALatin1CommentIsRead(@TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("Dockerfile"), "\uFEFFFROM base\n");
    Files.writeString(file, "# café\n", StandardCharsets.ISO_8859_1, StandardOpenOption.APPEND);

    assertEquals(Set.of("base:latest"), DockerfileImages.of(DockerfileImages.read(file), Map.of()));
  }
}
