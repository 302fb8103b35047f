package dev.swarm.core.placement.scheduler;

import dev.swarm.core.placement.filter.SpreadGroups;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.stream.Collectors;

/**
 * Implements spread placement preferences as a tree of candidate nodes, grouped by label value.
 * Each choice descends into the branch with the fewest tasks of the service. Without labels it is a
 * plain queue.
 */
final class SpreadTree {
  private final CandidateQueue queue;
  private final PriorityQueue<SpreadTree> branches;
  private final String value;
  private int tasks;

  private SpreadTree(
      String value,
      List<CandidateNode> candidates,
      List<CandidateNode> counted,
      Iterator<CandidateNode> ascending,
      List<String> labels) {
    this.value = value;
    for (CandidateNode node : counted) {
      tasks += node.ofService();
    }
    branches =
        new PriorityQueue<>(
            Comparator.<SpreadTree>comparingInt(branch -> branch.tasks)
                .thenComparing(b -> b.value));
    if (labels.isEmpty()) {
      queue = new CandidateQueue(candidates, ascending);
      return;
    }
    queue = new CandidateQueue(List.of(), Collections.emptyIterator());
    Map<String, List<CandidateNode>> countedByValue = byValue(counted, labels.getFirst());
    List<String> rest = labels.subList(1, labels.size());
    byValue(candidates, labels.getFirst())
        .forEach((v, members) ->
            branches.add(
                new SpreadTree(
                    v,
                    members,
                    countedByValue.getOrDefault(v, List.of()),
                    Collections.emptyIterator(),
                    rest)));
  }

  private static Map<String, List<CandidateNode>> byValue(List<CandidateNode> nodes, String label) {
    return nodes.stream()
        .collect(Collectors.groupingBy(node -> SpreadGroups.valueOf(node.node(), label)));
  }

  /**
   * Creates a tree with one level per label.
   *
   * @param counted the nodes whose tasks count toward their branch, even if no further task fits
   */
  static SpreadTree of(
      List<CandidateNode> candidates, List<CandidateNode> counted, List<String> labels) {
    return new SpreadTree("", candidates, counted, Collections.emptyIterator(), labels);
  }

  /**
   * Creates a tree without spread preferences. For the parameters, see {@link
   * CandidateQueue#CandidateQueue}.
   */
  static SpreadTree flat(List<CandidateNode> unordered, Iterator<CandidateNode> ascending) {
    return new SpreadTree("", unordered, List.of(), ascending, List.of());
  }

  /**
   * Removes and returns the best node for the next task. The caller must then call {@link
   * Choice#giveBack} or {@link Choice#passOver}.
   */
  Optional<Choice> choose() {
    if (branches.isEmpty()) {
      int best = queue.poll();
      return best < 0
          ? Optional.empty()
          : Optional.of(new Choice(queue.candidate(best), best, List.of(this)));
    }
    while (!branches.isEmpty()) {
      SpreadTree branch = branches.poll();
      Optional<Choice> choice = branch.choose();
      if (choice.isPresent()) {
        return Optional.of(choice.get().through(this));
      }
      // A branch without candidates left drops out.
    }
    return Optional.empty();
  }

  /**
   * The node chosen for a task, and the label groups that contain it, from leaf to root. All are
   * out of their priority queues until handed back.
   *
   * @param position of the candidate in its branch's queue
   */
  record Choice(CandidateNode candidate, int position, List<SpreadTree> path) {
    Choice through(SpreadTree parent) {
      List<SpreadTree> longer = new ArrayList<>(path);
      longer.add(parent);
      return new Choice(candidate, position, longer);
    }

    /**
     * Records that the chosen node got a task and requeues its label groups. The node itself is
     * requeued only if {@code another} task fits on it.
     */
    void giveBack(boolean another) {
      if (another) {
        path.getFirst().queue.reinsert(position);
      }
      putBack(1);
    }

    /**
     * Drops the chosen node, which got no task, and requeues the label groups that contained it.
     */
    void passOver() {
      putBack(0);
    }

    private void putBack(int placed) {
      for (int i = 0; i < path.size(); i++) {
        path.get(i).tasks += placed;
        if (i > 0) {
          path.get(i).branches.add(path.get(i - 1));
        }
      }
    }
  }
}
