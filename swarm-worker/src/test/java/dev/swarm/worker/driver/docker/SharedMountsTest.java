package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SharedMountsTest {
  @Test
  void listsNetworkAndFuseFileSystemsAndTheDisksInsideThem() {
    String table =
        """
        22 1 0:21 / / rw,relatime shared:1 - nfs4 server:/root rw
        30 22 8:1 / /srv rw,relatime shared:2 - ext4 /dev/sda1 rw
        31 22 0:40 / /mnt/my\\040share rw,relatime shared:3 - autofs systemd-1 rw
        32 31 0:41 / /mnt/my\\040share rw,relatime shared:4 - nfs4 server:/share rw,vers=4.2
        33 32 8:2 / /mnt/my\\040share/db rw,relatime - xfs /dev/sda2 rw
        34 22 0:42 / /mnt/gluster rw,relatime - fuse.glusterfs localhost:/vol rw
        35 22 8:17 / /mnt/usb rw,relatime - fuseblk /dev/sdb1 rw
        36 22 0:43 / /run/user/1000/gvfs rw - fuse.gvfsd-fuse gvfsd-fuse rw
        37 30 0:44 / /srv/engine/volumes/v/_data rw - nfs :/v rw
        """;
    assertEquals(
        Map.of("/mnt/my share", true, "/mnt/my share/db", false, "/mnt/gluster", true),
        SharedMounts.of(table, "/srv/engine"));
  }
}
