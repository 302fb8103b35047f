package dev.swarm.worker.data.volume;

import dev.swarm.worker.os.MemoryDisk;

/** Creates a guard for the tests that mount no disks. */
final class TestGuards {
  private TestGuards() {}

  static FileSystemGuard withoutRecords() {
    return new FileSystemGuard(
        new PathFileSystemStore(new MemoryDisk(), Runnable::run), HostMounts.OF_HOST);
  }
}
