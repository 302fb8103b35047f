package dev.swarm.worker.data.volume;

import dev.swarm.host.exec.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * A file system in a sparse file, for a copy with more files than its disk has inodes to spare. It
 * lies inside a staging volume, and ends with that volume. Needs root; all methods block.
 */
final class StagingImage {
  private static final String IMAGE = "image";
  private static final String MOUNT_POINT = "mounted";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** For the files that the tasks create during the copy. Unused inodes take no space. */
  private static final long EXTRA_INODES = 10_000;

  /** ext4 has at most one inode for each block of 4 KiB. */
  private static final long SIZE_PER_INODE = 8 << 10;

  /** Well below the largest file on ext4. */
  private static final long DATA_BYTES_MAX = 4L << 40;

  /** An inode has 256 bytes, and many blocks of the inode tables are only partly used. */
  private static final long USED_BYTES_PER_INODE = 512;

  /** The options keep the file sparse. A copy that a crash interrupts needs no journal. */
  private static final String MOUNT =
      """
      umask 077
      truncate -s "$3" "$1"
      mkfs.ext4 -q -F -b 4096 -I 256 -N "$4" -m 0 -O ^has_journal,^resize_inode,sparse_super2 \\
        -E lazy_itable_init=1,num_backup_sb=0 "$1"
      mkdir "$2"
      mount -t ext4 -o loop,noinit_itable,discard,nodev,nosuid,noexec "$1" "$2"
      """;

  private StagingImage() {}

  /** Returns the space that an image takes besides the content of its files and directories. */
  static long overheadBytes(long inodes) {
    return inodes * USED_BYTES_PER_INODE;
  }

  /** Mounts an image with room for at least these inodes, and returns an empty directory in it. */
  static Path mount(Path staging, long bytes, long inodes) throws IOException {
    long capacity = 2 * inodes + EXTRA_INODES;
    long size = Math.min(bytes, DATA_BYTES_MAX) + capacity * SIZE_PER_INODE;
    Path mountPoint = staging.resolve(MOUNT_POINT);
    run(
        "mounting an ext4 image",
        MOUNT,
        staging.resolve(IMAGE).toString(),
        mountPoint.toString(),
        Long.toString(size),
        Long.toString(capacity));
    return Files.createDirectory(mountPoint.resolve("snapshot"));
  }

  /** Unmounts the image of a staging volume, if it has one. That also frees the loop device. */
  static void unmount(Path staging) throws IOException {
    Path mountPoint = staging.resolve(MOUNT_POINT);
    if (Files.isDirectory(mountPoint, LinkOption.NOFOLLOW_LINKS)
        && HostFiles.isMountPoint(mountPoint)) {
      run("unmounting an ext4 image", "umount -l \"$1\"", mountPoint.toString());
    }
  }

  private static void run(String operation, String script, String... arguments) throws IOException {
    List<String> words = new ArrayList<>(List.of("-ec", "exec 2>&1\n" + script, "sh"));
    Collections.addAll(words, arguments);
    String path = System.getenv().getOrDefault("PATH", "") + ":/usr/sbin:/usr/bin:/sbin:/bin";
    ExternalCommand.Result result =
        new ExternalCommand("sh", Map.of("PATH", path), TIMEOUT).run(words, "");
    if (result.exitCode() != 0) {
      String cause = result.output().strip().lines().findFirst().orElse(result.toString());
      // A long path would push the remedy out of the stored message.
      throw new IOException("%s failed (%s)".formatted(operation, cause.replaceAll("/\\S*/", "")));
    }
  }
}
