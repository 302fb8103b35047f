package dev.swarm.core.orchestration.rebalance;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the balanced distribution of a service's tasks that takes the fewest moves to reach.
 *
 * <p>The tree has one level per spread preference, and the nodes as leaves. A distribution is
 * balanced if no branch that can give up a task has two more tasks than a sibling that can take
 * one. That fixes each branch's share up to one task, so the only choice is which siblings get the
 * remainder. It goes to those for which one more task saves a move.
 */
final class BalanceTree {
  /**
   * One node's part in the distribution.
   *
   * @param groups the node's value for each spread preference, outermost first
   * @param tasks the service's tasks on the node
   * @param min the number of those tasks that must stay
   * @param max the most tasks that the node can hold; at least {@code tasks}
   * @param otherTasks the tasks of other services, which break ties
   */
  record Leaf(List<String> groups, int tasks, int min, int max, int otherTasks) {}

  /** The tasks that each child gets, and the moves that this takes. */
  private record Split(int[] shares, int moves) {}

  private final List<BalanceTree> children = new ArrayList<>();
  private final Map<Integer, Split> splits = new HashMap<>();

  /** The index of the node, or -1 for a branch. */
  private final int leaf;

  private int tasks;
  private int min;
  private long max;
  private long otherTasks;

  private BalanceTree(int index, Leaf node) {
    leaf = index;
    tasks = node.tasks();
    min = node.min();
    max = node.max();
    otherTasks = node.otherTasks();
  }

  private BalanceTree(List<Leaf> nodes, List<Integer> members, int depth) {
    leaf = -1;
    Map<String, List<Integer>> groups = new TreeMap<>();
    for (int index : members) {
      Leaf node = nodes.get(index);
      if (depth < node.groups().size()) {
        groups.computeIfAbsent(node.groups().get(depth), key -> new ArrayList<>()).add(index);
      } else {
        children.add(new BalanceTree(index, node));
      }
    }
    groups.values().forEach(group -> children.add(new BalanceTree(nodes, group, depth + 1)));
    for (BalanceTree child : children) {
      tasks += child.tasks;
      min += child.min;
      max += child.max;
      otherTasks += child.otherTasks;
    }
  }

  /** Returns the number of tasks that each of {@code nodes} should have. */
  static int[] balance(List<Leaf> nodes) {
    List<Integer> all = new ArrayList<>(nodes.size());
    for (int i = 0; i < nodes.size(); i++) {
      all.add(i);
    }
    BalanceTree root = new BalanceTree(nodes, all, 0);
    int[] result = new int[nodes.size()];
    root.distribute(root.tasks, result);
    return result;
  }

  private void distribute(int total, int[] result) {
    if (leaf >= 0) {
      result[leaf] = total;
      return;
    }
    int[] shares = split(total).shares();
    for (int i = 0; i < shares.length; i++) {
      children.get(i).distribute(shares[i], result);
    }
  }

  /** Returns how many tasks must leave this branch's nodes if it ends with {@code total} tasks. */
  private int moves(int total) {
    return leaf >= 0 ? Math.max(0, tasks - total) : split(total).moves();
  }

  private Split split(int total) {
    return splits.computeIfAbsent(total, this::computeSplit);
  }

  private Split computeSplit(int total) {
    record Option(int child, int extraMoves, long otherTasks) {}
    int level = level(total);
    int[] shares = new int[children.size()];
    int remainder = total;
    int moves = 0;
    List<Option> options = new ArrayList<>();
    for (int i = 0; i < shares.length; i++) {
      BalanceTree child = children.get(i);
      shares[i] = child.shareAt(level);
      remainder -= shares[i];
      moves += child.moves(shares[i]);
      if (child.shareAt(level + 1) > shares[i]) {
        options.add(new Option(i, child.moves(level + 1) - child.moves(level), child.otherTasks));
      }
    }
    options.sort(Comparator.comparingInt(Option::extraMoves).thenComparingLong(Option::otherTasks));
    for (Option option : options.subList(0, remainder)) {
      shares[option.child()]++;
      moves += option.extraMoves();
    }
    return new Split(shares, moves);
  }

  /** Returns the highest level to which {@code total} tasks can fill all children. */
  private int level(int total) {
    int low = 0;
    int high = total;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      long needed = 0;
      for (BalanceTree child : children) {
        needed += child.shareAt(middle);
      }
      if (needed <= total) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  private int shareAt(int level) {
    return (int) Math.max(min, Math.min(level, max));
  }
}
