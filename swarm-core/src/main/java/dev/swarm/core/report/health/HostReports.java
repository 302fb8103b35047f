package dev.swarm.core.report.health;

import dev.swarm.v1.HostMemory;
import dev.swarm.v1.HostReport;
import dev.swarm.v1.PathReport;

/** Limits what the leader keeps and forwards of the nodes' reports about their hosts. */
public final class HostReports {
  /** More than twice the size of a report with all its failed paths. */
  private static final int BYTES_MAX = 2 << 10;

  /** Keeps the list of all heartbeats well below gRPC's message size limit. */
  private static final int FAILED_PATHS_MAX = 10_000;

  private HostReports() {}

  /** Returns the report, or an empty one if it is invalid. Its heartbeat still counts. */
  public static HostReport validated(HostReport report) {
    HostMemory memory = report.getMemory();
    boolean valid =
        report.getSerializedSize() <= BYTES_MAX
            && memory.getAvailableBytes() >= 0
            && memory.getAvailableBytes() <= memory.getTotalBytes();
    return valid ? report : HostReport.getDefaultInstance();
  }

  /** Returns the report with only as many failed paths as each of {@code nodes} may forward. */
  public static HostReport shortened(HostReport report, int nodes) {
    int share = Math.max(1, FAILED_PATHS_MAX / nodes);
    PathReport paths = report.getPaths();
    return paths.getFailedCount() <= share
        ? report
        : report.toBuilder()
            .setPaths(
                paths.toBuilder()
                    .clearFailed()
                    .addAllFailed(paths.getFailedList().subList(0, share)))
            .build();
  }
}
