package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.ScriptLine;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A simulation run as text: a {@code cluster} line with the {@link Setup}, then commands, faults,
 * {@code sleep SECONDS}, and {@code idle}, which waits until nothing changes any more.
 */
record Script(List<ScriptLine> lines) {
  static Script of(String text) {
    return new Script(
        text.lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .map(ScriptLine::of)
            .toList());
  }

  Setup setup() {
    return new Setup(lines.getFirst());
  }

  List<ScriptLine> steps() {
    return lines.subList(1, lines.size());
  }

  /** Replaces the lines from {@code from} up to {@code until}. */
  Script replace(int from, int until, ScriptLine... others) {
    return new Script(
        Stream.of(lines.subList(0, from), List.of(others), lines.subList(until, lines.size()))
            .flatMap(List::stream)
            .toList());
  }

  @Override
  public String toString() {
    return lines.stream().map(line -> "    " + line + "\n").collect(Collectors.joining());
  }
}
