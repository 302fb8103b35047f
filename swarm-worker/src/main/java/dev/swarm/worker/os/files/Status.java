package dev.swarm.worker.os.files;

import dev.swarm.host.tar.Entry.Kind;
import java.nio.ByteBuffer;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The result of statx, whose layout is the same on all architectures. */
record Status(
    int mode,
    int uid,
    int gid,
    int links,
    long device,
    long inode,
    long size,
    long allocated,
    long seconds,
    int nanos,
    long changeNanos,
    int major,
    int minor,
    long attributes,
    long knownAttributes) {
  private static final long STATX_ATTR_MOUNT_ROOT = 0x2000;

  static Status decode(ByteBuffer statx) {
    return new Status(
        statx.getShort(28) & 0xffff,
        statx.getInt(20),
        statx.getInt(24),
        statx.getInt(16),
        statx.getLong(136),
        statx.getLong(32),
        statx.getLong(40),
        statx.getLong(48) * 512,
        statx.getLong(112),
        statx.getInt(120),
        statx.getLong(96) * 1_000_000_000 + statx.getInt(104),
        statx.getInt(128),
        statx.getInt(132),
        statx.getLong(8),
        statx.getLong(56));
  }

  @Nullable Kind kind() {
    return Kind.ofMode(mode);
  }

  /**
   * Before Linux 5.8 only the device number reveals a mount. That test misses bind mounts within a
   * file system, and takes Btrfs subvolumes for mounts.
   */
  boolean isMountIn(Status directory) {
    return (knownAttributes & STATX_ATTR_MOUNT_ROOT) != 0
        ? (attributes & STATX_ATTR_MOUNT_ROOT) != 0
        : kind() == Kind.DIRECTORY && device != directory.device;
  }

  Instant changedAt() {
    return Instant.EPOCH.plusNanos(changeNanos);
  }

  boolean changedSince(Status earlier) {
    return inode != earlier.inode || changeNanos != earlier.changeNanos || size != earlier.size;
  }
}
