package dev.swarm.core.report.health;

import dev.swarm.core.base.text.DurationAndSizeFormatter;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.v1.HostReport;
import java.util.Map;

/** Reports the Ready nodes whose hosts are short of memory. */
final class MemoryHealthRules {
  private MemoryHealthRules() {}

  static void check(HealthFacts facts, Map<NodeId, HostReport> reports, ProblemList problems) {
    for (NodeHealth node : facts.nodes()) {
      HostReport report = reports.getOrDefault(node.id(), HostReport.getDefaultInstance());
      if (node.state() == Node.State.READY && report.getMemoryLow()) {
        String reference = problems.nameOf(node.id(), node.name());
        problems.add(
            ProblemKind.HOST_MEMORY_LOW,
            reference,
            (MemoryShortage.hasRecovered(report.getMemory())
                    ? "the host of node %s was short of memory within the last minute (now %s of %s"
                        + " available)"
                    : "the host of node %s is short of memory (%s of %s available), so the kernel"
                        + " may kill tasks")
                .formatted(
                    node.name(),
                    DurationAndSizeFormatter.bytes(report.getMemory().getAvailableBytes()),
                    DurationAndSizeFormatter.bytes(report.getMemory().getTotalBytes())),
            "to see what its tasks use, run 'swarm stats --node %s --tasks'; then move or limit the largest, stop other programs on the host, or add memory"
                .formatted(reference));
      }
    }
  }
}
