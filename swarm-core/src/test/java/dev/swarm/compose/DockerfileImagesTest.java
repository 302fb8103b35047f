package dev.swarm.compose;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DockerfileImagesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "FROM --platform=linux/amd64 \\\n  base",
        "FROM \\ \r\n  # a comment\r\n\r\n  base AS one\r\nCOPY --from=one /a /a",
        "\uFEFF# syntax=docker/dockerfile:1\n# escape=`\nFROM `\n  base",
        "ARG TAG=latest \\\n  NAME=base\nFROM $NAME:$TAG",
        "FROM base\nRUN echo \\\n  from other"
      })
  void continuedLinesAreOneInstruction(String dockerfile) {
    assertEquals(Set.of("base:latest"), DockerfileImages.of(dockerfile, Map.of()));
  }
}
