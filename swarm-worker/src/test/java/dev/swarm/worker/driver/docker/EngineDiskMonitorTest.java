package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.worker.driver.docker.EngineDiskMonitor.Space;
import dev.swarm.worker.os.files.Inodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EngineDiskMonitorTest {
  private final ObjectNode info = EngineApi.JSON.createObjectNode().put("DockerRootDir", "/data");
  private Space space = new Space(0, 0, Inodes.UNKNOWN);
  private Path config;
  private EngineDiskMonitor disk;

  @BeforeEach
  void open(@TempDir Path directory) {
    config = directory.resolve("config.toml");
    disk = new EngineDiskMonitor(_ -> space, config);
  }

  private List<String> lowAt(long freeMiB, long totalMiB) {
    space = new Space(freeMiB << 20, totalMiB << 20, Inodes.UNKNOWN);
    return disk.conditions(info).stream().map(NodeCondition::detail).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "4095, 1000000, true",
    "4096, 1000000, false",
    "999, 10000, true",
    "1000, 10000, false"
  })
  void spaceIsLowBelowFourGibibytesOrATenthOfASmallDisk(long free, long total, boolean low) {
    assertEquals(low ? List.of("/data") : List.of(), lowAt(free, total));
  }

  @ParameterizedTest
  @CsvSource({"99999, 5000000, 1", "100000, 5000000, 0", "99, 1000, 1", "100, 1000, 0", "0, 0, 0"})
  void fewFreeInodesCountAsLowSpace(long free, long total, int conditions) {
    space = new Space(1L << 40, 1L << 40, new Inodes(free, total));
    assertEquals(conditions, disk.conditions(info).size());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @EnabledForJreRange(min = JRE.JAVA_25)
  void inodeCountIsTheOneThatStatReports() throws IOException {
    Process stat = new ProcessBuilder("stat", "-f", "-c", "%c", "/dev/shm").start();
    try (var output = stat.inputReader()) {
      assertEquals(output.readLine(), Long.toString(Inodes.of("/dev/shm").total()));
    }
  }

  @Test
  void lowSpaceConditionClearsOnlyWellAboveThreshold() {
    assertEquals(List.of("/data"), lowAt(900, 10_000));
    assertEquals(List.of("/data"), lowAt(1200, 10_000));
    assertEquals(List.of(), lowAt(1300, 10_000));
    assertEquals(List.of(), lowAt(1200, 10_000));
  }

  @Test
  void lowSpaceInContainerdImageStoreIsReportedWhereverItIs() throws IOException {
    info.putArray("DriverStatus").addArray().add("driver-type").add("io.containerd.snapshotter.v1");
    assertEquals(List.of("/data", "/var/lib/containerd"), lowAt(1, 10_000));

    Files.writeString(
        config, "#root = '/old'\nroot = \"/big\" # moved\n[plugin]\nroot = '/other'\n");
    assertEquals(List.of("/data", "/big"), lowAt(1, 10_000));

    info.putObject("Containerd").put("Address", "/var/run/docker/containerd/containerd.sock");
    assertEquals(List.of("/data"), lowAt(1500, 100_000));
    assertEquals(99, disk.imagesUsedPercent());
  }

  @Test
  void missingDockerRootDirectoryCausesNoDiskWarning(@TempDir Path directory) {
    info.put("DockerRootDir", directory.resolve("missing").toString());
    assertEquals(List.of(), new EngineDiskMonitor().conditions(info));
  }
}
