package dev.swarm.cli.e2e.torture;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A daemon's resource usage: threads, open files, heap and disk space.
 *
 * @param heapKilobytes the live heap after a garbage collection
 * @param diskKilobytes the size of the data directory, including the Raft log
 */
record ResourceUsage(long threads, long files, long heapKilobytes, long diskKilobytes) {
  static ResourceUsage by(FaultTestNode faultTestNode) {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    Path data = faultTestNode.host().daemon().data();
    String script =
        """
        for process in /proc/[0-9]*; do
          if [ "$(cat $process/comm 2>/dev/null)" = java ] && grep -qF %s $process/cmdline; then
            pid=${process#/proc/}
            heap=$(%s $pid GC.class_histogram | awk '/^Total/ {print int($3 / 1024)}')
            echo $(ls $process/task | wc -l) $(ls $process/fd | wc -l) $heap $(du -sk %s | cut -f1)
          fi
        done
        """
            .formatted(data, jcmd, data);
    String[] words = faultTestNode.host().run("sh", "-c", script).line().split(" ", -1);
    return new ResourceUsage(
        Long.parseLong(words[0]),
        Long.parseLong(words[1]),
        Long.parseLong(words[2]),
        Long.parseLong(words[3]));
  }

  /**
   * Lists the resources that grew beyond the normal variation of threads, caches and log segments.
   */
  List<String> grownSince(ResourceUsage before) {
    List<String> grown = new ArrayList<>();
    compare(grown, "threads", before.threads, threads, 12);
    compare(grown, "files", before.files, files, 24);
    compare(grown, "kB of heap", before.heapKilobytes, heapKilobytes, 8 << 10);
    compare(grown, "kB on disk", before.diskKilobytes, diskKilobytes, 48 << 10);
    return grown;
  }

  private static void compare(List<String> grown, String what, long before, long now, long slack) {
    if (now > before + slack) {
      grown.add("%s: %d, and now %d".formatted(what, before, now));
    }
  }
}
