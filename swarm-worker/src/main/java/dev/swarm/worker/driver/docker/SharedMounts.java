package dev.swarm.worker.driver.docker;

import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.worker.engine.support.MountPoints;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the host's network and FUSE file systems, so that the managers can classify host paths. */
final class SharedMounts {
  private static final Logger LOG = LoggerFactory.getLogger(SharedMounts.class);

  /** With these limits the map takes a small part of a node description's size limit. */
  private static final int COUNT_MAX = 100;

  private static final int LENGTH_MAX = 200;

  private SharedMounts() {}

  /** Reads the mount table, which does not wait for a file server. */
  static Map<String, Boolean> ofHost(String engineRoot) {
    try {
      return of(MountPoints.table(), engineRoot);
    } catch (IOException e) {
      LOG.debug("cannot read the mount table, so all host paths count as local", e);
      return Map.of();
    }
  }

  /** Returns the shared mount points as true, and the other mount points inside them as false. */
  static Map<String, Boolean> of(String mountTable, String engineRoot) {
    Map<String, Boolean> mounts = new LinkedHashMap<>();
    new TreeMap<>(MountPoints.types(mountTable))
        .forEach((point, type) -> {
          HostPathMount mount = new HostPathMount(point, true, false);
          boolean shared = Storage.isSharedFileSystem(type);
          if (HostData.isData(mount)
              && !mount.isInside(engineRoot)
              && (shared || mounts.keySet().stream().anyMatch(mount::isInside))) {
            mounts.put(point, shared);
          }
        });
    // A part of the map could make a local file system count as shared.
    boolean fits =
        mounts.size() <= COUNT_MAX
            && mounts.keySet().stream().allMatch(point -> point.length() <= LENGTH_MAX);
    return fits ? mounts : Map.of();
  }
}
