package dev.swarm.cli.client.command.diff;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.client.command.diff.LineDiff.Line;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LineDiffTest {
  @Test
  void unchangedLinesBetweenEditsAreOmitted() {
    assertEquals(
        List.of(new Line(false, 2, "b"), new Line(true, 3, "x"), new Line(true, 5, "y")),
        LineDiff.between(List.of("a", "b", "c", "d", "e"), List.of("a", "c", "x", "d", "y", "e")));
  }

  @Test
  void largeTextsAreReplacedWithoutAlignment() {
    List<String> lines = IntStream.range(0, 100_000).mapToObj(Integer::toString).toList();
    assertEquals(200_000, LineDiff.between(lines, lines.reversed()).size());
  }
}
