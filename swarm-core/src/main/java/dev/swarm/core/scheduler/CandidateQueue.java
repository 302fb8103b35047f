package dev.swarm.core.scheduler;

import java.util.List;

/**
 * A stable priority queue of candidate nodes, best first. It is a binary heap of packed longs: with
 * 100,000 nodes, comparing objects would cost more than all the filters.
 */
final class CandidateQueue {
  /** The low bits of a heap entry hold the candidate's position; the high bits hold its rank. */
  private static final int POSITION_BITS = 21;

  private final CandidateNode[] candidates;
  private final long[] heap;
  private int size;

  CandidateQueue(List<CandidateNode> candidates) {
    if (candidates.size() > 1 << POSITION_BITS) {
      throw new IllegalArgumentException(
          "at most " + (1 << POSITION_BITS) + " nodes can be ranked by the scheduler");
    }
    this.candidates = candidates.toArray(new CandidateNode[0]);
    size = this.candidates.length;
    heap = new long[size];
    for (int i = 0; i < size; i++) {
      heap[i] = number(i);
    }
    for (int i = size / 2 - 1; i >= 0; i--) {
      sink(i);
    }
  }

  private long number(int position) {
    return candidates[position].rank() << POSITION_BITS | position;
  }

  /** Removes the best candidate and returns its position, or -1 if the queue is empty. */
  int poll() {
    if (size == 0) {
      return -1;
    }
    long best = heap[0];
    heap[0] = heap[--size];
    sink(0);
    return (int) (best & ((1L << POSITION_BITS) - 1));
  }

  CandidateNode candidate(int position) {
    return candidates[position];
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
