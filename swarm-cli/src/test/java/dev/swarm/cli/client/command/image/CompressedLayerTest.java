package dev.swarm.cli.client.command.image;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.SystemClock;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Random;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CompressedLayerTest {
  private static final int PART = 512 << 10;

  private static int compressedSize(byte[] layer) throws IOException {
    try (InputStream in = new CompressedLayer(new ByteArrayInputStream(layer), new SystemClock())) {
      byte[] compressed = in.readAllBytes();
      assertArrayEquals(
          layer, new InflaterInputStream(new ByteArrayInputStream(compressed)).readAllBytes());
      return compressed.length;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, PART - 1, PART, PART + 1})
  void layerOfAnySizeIsRestored(int size) throws IOException {
    assertTrue(compressedSize(new byte[size]) < PART / 50);
  }

  @Test
  void dataBetweenArchivesIsStillCompressed() throws IOException {
    byte[] layer = new byte[5 * PART];
    new Random(1).nextBytes(layer);
    Arrays.fill(layer, PART, 2 * PART, (byte) 1);
    Arrays.fill(layer, 3 * PART, 4 * PART, (byte) 2);
    assertEquals(3, compressedSize(layer) / (double) PART, 0.05);
  }
}
