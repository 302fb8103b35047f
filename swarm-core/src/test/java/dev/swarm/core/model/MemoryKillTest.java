package dev.swarm.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class MemoryKillTest {
  @Test
  void findsTheKillWithItsLimit() {
    assertEquals(
        Optional.of("OOM-killed (memory limit 64 MiB)"),
        MemoryKill.in("task: non-zero exit (137): OOM-killed (memory limit 64 MiB): unhealthy"));
    String child = "a process was OOM-killed " + TaskPhrase.NO_MEMORY_LIMIT.text();
    assertEquals(
        Optional.of(child), MemoryKill.in(TaskPhrase.NON_ZERO_EXIT.text(1) + ": " + child));
  }

  @Test
  void ignoresATasksOwnOutput() {
    assertEquals(
        Optional.empty(), MemoryKill.in("task: non-zero exit (1): output: OOM-killed (really)"));
  }
}
