package dev.swarm.core.placement.scheduler;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * A stable priority queue of candidate nodes, best first. It is a binary heap of longs that each
 * encode a node's rank and list position. With 100,000 nodes, comparing objects would cost more
 * than running all the scheduler's filters.
 */
final class CandidateQueue {
  /** The low bits of a heap entry hold the candidate's position; the high bits hold its rank. */
  private static final int POSITION_BITS = 21;

  private final List<CandidateNode> candidates;
  private final Iterator<CandidateNode> ascending;
  private long[] heap;
  private int size;

  /** The position of a queued candidate that ranks no worse than any left in {@link #ascending}. */
  private int frontier = -1;

  /**
   * Creates a queue of the candidates from both arguments.
   *
   * @param ascending is read only as far as needed; must be ordered by rank, apart from candidates
   *     that are {@linkplain CandidateNode#isFailing failing}
   */
  CandidateQueue(List<CandidateNode> unordered, Iterator<CandidateNode> ascending) {
    candidates = new ArrayList<>(unordered);
    this.ascending = ascending;
    size = candidates.size();
    heap = new long[size];
    for (int i = 0; i < size; i++) {
      heap[i] = number(i);
    }
    for (int i = size / 2 - 1; i >= 0; i--) {
      sink(i);
    }
    advanceFrontier();
  }

  private void advanceFrontier() {
    frontier = -1;
    while (frontier < 0 && ascending.hasNext()) {
      CandidateNode next = ascending.next();
      int position = candidates.size();
      candidates.add(next);
      if (heap.length <= position) {
        heap = Arrays.copyOf(heap, 2 * position + 1);
      }
      reinsert(position);
      frontier = next.isFailing() ? -1 : position;
    }
  }

  private long number(int position) {
    if (position >= 1 << POSITION_BITS) {
      throw new IllegalArgumentException(
          "at most " + (1 << POSITION_BITS) + " nodes can be ranked by the scheduler");
    }
    return candidates.get(position).rank() << POSITION_BITS | position;
  }

  /** Removes the best candidate and returns its position, or -1 if the queue is empty. */
  int poll() {
    if (size == 0) {
      return -1;
    }
    long best = heap[0];
    heap[0] = heap[--size];
    sink(0);
    int position = (int) (best & ((1L << POSITION_BITS) - 1));
    if (position == frontier) {
      advanceFrontier();
    }
    return position;
  }

  CandidateNode candidate(int position) {
    return candidates.get(position);
  }

  void reinsert(int position) {
    heap[size] = number(position);
    int child = size++;
    while (child > 0) {
      int parent = (child - 1) / 2;
      if (heap[parent] <= heap[child]) {
        return;
      }
      swap(parent, child);
      child = parent;
    }
  }

  private void sink(int from) {
    int parent = from;
    while (2 * parent + 1 < size) {
      int child = 2 * parent + 1;
      if (child + 1 < size && heap[child + 1] < heap[child]) {
        child++;
      }
      if (heap[parent] <= heap[child]) {
        return;
      }
      swap(parent, child);
      parent = child;
    }
  }

  private void swap(int a, int b) {
    long number = heap[a];
    heap[a] = heap[b];
    heap[b] = number;
  }
}
