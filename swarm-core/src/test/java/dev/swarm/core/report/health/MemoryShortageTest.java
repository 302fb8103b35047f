package dev.swarm.core.report.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.v1.HostMemory;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryShortageTest {
  /** Each reading is in MiB, 30 s after the previous one. An L in the result means low. */
  @ParameterizedTest
  @CsvSource({
    "a lasting shortage, 1000, 99 99 99 99, ..LL",
    "enough memory, 1000, 100 100 100, ...",
    "repeated peaks, 1000, 10 10 500 10 10 500, ......",
    "a level around the limit, 1000, 99 99 99 124 124 124 99, ..LLLLL",
    "a brief recovery, 1000, 0 0 0 500 500 0 500, ..LLLLL",
    "a lasting recovery, 1000, 0 0 0 125 125 125, ..LLL.",
    "a large host, 262144, 2048 2048 2048 2047 2047 2047, .....L"
  })
  void shortageBeginsAndEndsOnlyAfterAMinute(
      String name, long total, String readings, String expected) {
    MemoryShortage shortage = MemoryShortage.NONE;
    StringBuilder states = new StringBuilder();
    for (String available : readings.split(" ", -1)) {
      HostMemory memory =
          HostMemory.newBuilder()
              .setTotalBytes(total << 20)
              .setAvailableBytes(Long.parseLong(available) << 20)
              .build();
      shortage = shortage.after(memory, Duration.ofSeconds(30L * states.length()).toNanos());
      states.append(shortage.low() ? 'L' : '.');
    }
    assertEquals(expected, states.toString(), name);
  }
}
