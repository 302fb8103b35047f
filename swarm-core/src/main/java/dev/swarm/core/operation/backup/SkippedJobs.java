package dev.swarm.core.operation.backup;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.placement.filter.Filters;
import dev.swarm.core.placement.job.RestoredJobs;
import dev.swarm.core.store.NodeNames;
import dev.swarm.core.store.Snapshot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Tells the operator on which nodes a restore keeps a global job from running. */
public final class SkippedJobs {
  private static final int NAMES_MAX = 10;

  private SkippedJobs() {}

  /** Returns one warning for each job that would otherwise run on a connected node. */
  public static List<String> warnings(Snapshot state) {
    List<String> warnings = new ArrayList<>();
    for (Service job :
        state.services().stream()
            .filter(service -> service.mode().isJob())
            .sorted(Comparator.comparing(Service::name))
            .toList()) {
      List<Node> nodes =
          state.nodes().stream()
              .filter(node -> node.isReady() && RestoredJobs.skips(job, node.id()))
              .filter(node -> Filters.select(node, job.template().policy()))
              .sorted(Comparator.comparing(Node::name))
              .toList();
      if (!nodes.isEmpty()) {
        warnings.add(
            "Job %s does not run on %s, because it may have run there after the backup. An update of the job runs it again on all nodes."
                .formatted(job.name(), names(state, nodes)));
      }
    }
    return warnings;
  }

  private static String names(Snapshot state, List<Node> nodes) {
    return nodes.size() > NAMES_MAX
        ? nodes.size() + " nodes"
        : String.join(
            ", ", nodes.stream().map(node -> NodeNames.distinct(state, node.id())).toList());
  }
}
