package dev.swarm.manager.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.placement.job.TimeZones;
import dev.swarm.v1.ZoneOffsets;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostTimeZonesTest {
  /** No later JDK changes the rules of the ten years that follow. */
  private static final Instant NOW = Instant.parse("2015-06-01T00:00:00Z");

  private static final ZoneId VANCOUVER = ZoneId.of("America/Vancouver");
  private static final byte[] ABOLISHED = file(NOW, "MST7");

  @TempDir Path directory;

  /** Returns a file that lists one change, from UTC-8 to UTC-7. */
  private static byte[] file(Instant change, String footer) {
    ByteBuffer file = ByteBuffer.allocate(256);
    byte[] header = Arrays.copyOf("TZif2".getBytes(StandardCharsets.US_ASCII), 32);
    file.put(header).putInt(0).putInt(1).putInt(1).put(new byte[7]);
    file.put(header).putInt(1).putInt(2).putInt(1).putLong(change.getEpochSecond()).put((byte) 1);
    file.putInt(-8 * 3600).put(new byte[2]).putInt(-7 * 3600).put(new byte[3]);
    file.put(("\n" + footer + "\n").getBytes(StandardCharsets.US_ASCII));
    return Arrays.copyOf(file.array(), file.position());
  }

  private HostTimeZones install(String version, ZoneId zone, byte[] file) throws IOException {
    Files.writeString(directory.resolve("tzdata.zi"), "# version " + version + "\n");
    Files.createDirectories(directory.resolve(zone.getId()).resolve("..").normalize());
    Files.write(directory.resolve(zone.getId()), file);
    return new HostTimeZones(directory);
  }

  @Test
  void theHostsRulesApplyOnceTheyAreNewer() throws IOException {
    HostTimeZones zones = install("2000a", VANCOUVER, ABOLISHED);
    assertEquals(TimeZones.BUNDLED.offsets(VANCOUVER, NOW), zones.offsets(VANCOUVER, NOW));
    install("2999a", VANCOUVER, ABOLISHED);
    ZoneOffsets updated = zones.offsets(VANCOUVER, NOW.plusSeconds(3600));
    assertEquals(List.of(-8 * 3600, -7 * 3600), updated.getOffsetSecondsList());
    assertEquals(List.of(NOW.getEpochSecond()), updated.getChangeEpochSecondsList());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {
        "Europe/Berlin CET-1CEST,M3.5.0,M10.5.0/3",
        "Europe/Dublin IST-1GMT0,M10.5.0,M3.5.0/1",
        "America/St_Johns NST3:30NDT,M3.2.0,M11.1.0",
        "Asia/Jerusalem IST-2IDT,M3.4.4/26,M10.5.0",
        "Australia/Lord_Howe <+1030>-10:30<+11>-11,M10.1.0,M4.1.0"
      })
  void aFilesFinalRuleGivesTheSameChangesAsTheJdk(ZoneId zone, String footer) throws IOException {
    assertEquals(
        TimeZones.BUNDLED.offsets(zone, NOW).toBuilder().setVersion("2999a").build(),
        install("2999a", zone, file(Instant.EPOCH, footer)).offsets(zone, NOW));
  }

  @Test
  void missingOrDamagedFilesLeaveTheBundledRules() throws IOException {
    ZoneOffsets bundled = TimeZones.BUNDLED.offsets(VANCOUVER, NOW);
    assertEquals(bundled, new HostTimeZones(directory).offsets(VANCOUVER, NOW));
    for (int length = 0; length < ABOLISHED.length; length += 5) {
      assertEquals(
          bundled,
          install("2999a", VANCOUVER, Arrays.copyOf(ABOLISHED, length)).offsets(VANCOUVER, NOW));
    }
  }
}
