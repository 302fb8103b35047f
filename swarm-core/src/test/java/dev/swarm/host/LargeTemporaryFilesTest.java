package dev.swarm.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class LargeTemporaryFilesTest {
  private static final Path TMP = Path.of("/tmp");
  private static final Path ON_DISK = Path.of("/var/tmp");

  @Test
  void variableComesFirstAndADiskBeforeMemory() {
    assumeTrue(Files.isWritable(ON_DISK));
    assertEquals(Path.of("/big"), LargeTemporaryFiles.choose("/big", TMP, TMP::equals));
    assertEquals(ON_DISK, LargeTemporaryFiles.choose("", TMP, TMP::equals));
    assertEquals(TMP, LargeTemporaryFiles.choose("", TMP, directory -> false));
  }

  @Test
  void onlyAFullDiskNamesTheDirectory() {
    IOException other = new IOException("Broken pipe");
    assertSame(other, LargeTemporaryFiles.explain(other));
    assertTrue(
        LargeTemporaryFiles.explain(new IOException("No space left on device"))
            .toString()
            .contains("temporary files are in /"));
  }
}
