package dev.swarm.worker.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostShutdownTest {
  @ParameterizedTest
  @CsvSource({"stopping, true", "degraded, false"})
  void onlyAStoppingSystemIsShuttingDown(String state, boolean expected, @TempDir Path bin)
      throws IOException {
    assertFalse(HostShutdown.systemctlReportsIt(bin.toString()));
    Path systemctl =
        Files.writeString(bin.resolve("systemctl"), "#!/bin/sh\necho " + state + "; exit 1\n");
    assertTrue(systemctl.toFile().setExecutable(true));
    assertEquals(expected, HostShutdown.systemctlReportsIt(bin.toString()));
  }
}
