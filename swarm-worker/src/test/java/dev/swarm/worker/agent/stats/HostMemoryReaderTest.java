package dev.swarm.worker.agent.stats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.v1.HostMemory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class HostMemoryReaderTest {
  private static final long TOTAL = 24_681_188L * 1024;
  private static final long AVAILABLE = 4_235_752L * 1024;

  @TempDir Path root;

  @BeforeEach
  void writeMeminfo() throws IOException {
    write(
        "proc/meminfo",
        "MemTotal:       24681188 kB",
        "MemFree:         3649612 kB",
        "MemAvailable:    4235752 kB",
        "Active(anon):          4 kB");
  }

  private void write(String path, String... lines) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    Files.write(root.resolve(path), List.of(lines));
  }

  private void assertReads(long total, long available) {
    assertEquals(
        Optional.of(
            HostMemory.newBuilder().setTotalBytes(total).setAvailableBytes(available).build()),
        new HostMemoryReader(root).read());
  }

  @Test
  void limitOfTheDaemonsOwnUnitIsNotTheHostsLimit() throws IOException {
    write("proc/self/cgroup", "0::/system.slice/swarm.service");
    write("sys/fs/cgroup/system.slice/memory.max", "max");
    write("sys/fs/cgroup/system.slice/swarm.service/memory.max", "1000");
    assertReads(TOTAL, AVAILABLE);
  }

  @Test
  void containersLimitAppliesAndItsCachesAreAvailable() throws IOException {
    write("proc/self/cgroup", "0::/");
    write("sys/fs/cgroup/memory.max", "1000");
    write("sys/fs/cgroup/memory.current", "990");
    write(
        "sys/fs/cgroup/memory.stat",
        "anon 600",
        "file 380",
        "shmem 80",
        "inactive_file 296",
        "active_file 4",
        "slab_reclaimable 10");
    assertReads(1000, 320);
  }

  @Test
  void limitOfAnEnclosingVersion1CgroupApplies() throws IOException {
    write("proc/self/cgroup", "4:memory:/host/system", "1:cpu:/", "0::/");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
    write("sys/fs/cgroup/memory/host/memory.limit_in_bytes", "1000");
    write("sys/fs/cgroup/memory/host/memory.usage_in_bytes", "900");
    write(
        "sys/fs/cgroup/memory/host/memory.stat",
        "inactive_file 0",
        "total_inactive_file 50",
        "total_active_file 20");
    assertReads(1000, 170);
  }

  @Test
  void zfsCacheAboveItsMinimumIsAvailable() throws IOException {
    write(
        "proc/spl/kstat/zfs/arcstats",
        "name                            type data",
        "c_min                           4    1047941632",
        "size                            4    16791717984");
    assertReads(TOTAL, AVAILABLE + 16_791_717_984L - 1_047_941_632L);
  }

  @Test
  void systemWithoutProcHasNoReading() {
    assertEquals(Optional.empty(), new HostMemoryReader(root.resolve("other")).read());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void thisMachineHasUsedAndAvailableMemory() {
    HostMemory memory = HostMemoryReader.LOCAL.read().orElseThrow();
    assertTrue(
        0 < memory.getAvailableBytes() && memory.getAvailableBytes() < memory.getTotalBytes(),
        memory::toString);
  }
}
