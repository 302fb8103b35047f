package dev.swarm.core.network.gossip;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * A queue of gossip broadcasts, each of which is sent a limited number of times. A broadcast
 * replaces an older one with the same key. The least-sent broadcasts go first, and among those the
 * newest.
 */
final class BroadcastQueue {
  private static final int WAITING_MAX = 50_000;

  private record Broadcast(Object about, byte[] payload, int transmissions, long number) {}

  private final Map<Object, Broadcast> byAbout = new HashMap<>();
  private final TreeSet<Broadcast> order =
      new TreeSet<>(
          Comparator.comparingInt(Broadcast::transmissions)
              .thenComparing(Comparator.comparingLong(Broadcast::number).reversed()));
  private long numbers;

  void add(Object about, byte[] payload) {
    put(new Broadcast(about, payload, 0, numbers++));
    if (order.size() > WAITING_MAX) {
      remove(order.last());
    }
  }

  private void put(Broadcast broadcast) {
    Broadcast before = byAbout.put(broadcast.about(), broadcast);
    if (before != null) {
      order.remove(before);
    }
    order.add(broadcast);
  }

  private void remove(Broadcast broadcast) {
    order.remove(broadcast);
    byAbout.remove(broadcast.about());
  }

  void clear() {
    order.clear();
    byAbout.clear();
  }

  boolean isEmpty() {
    return order.isEmpty();
  }

  /**
   * Returns the next broadcasts that fit into one message, and counts them as sent.
   *
   * @param bytesMax the total size limit, including {@code overhead} bytes for each broadcast
   * @param timesMax how often a broadcast is sent before it is dropped
   */
  List<byte[]> nextBatch(int bytesMax, int overhead, int countMax, int timesMax) {
    List<Broadcast> chosen = new ArrayList<>();
    int left = bytesMax;
    for (Broadcast broadcast : order) {
      if (chosen.size() == countMax || left <= overhead) {
        break;
      }
      int size = broadcast.payload().length + overhead;
      if (size <= left) {
        left -= size;
        chosen.add(broadcast);
      } else if (broadcast.payload().length + overhead > bytesMax) {
        chosen.add(broadcast); // too large for a datagram: dropped below, and left to the TCP sync
      }
    }
    List<byte[]> batch = new ArrayList<>();
    for (Broadcast broadcast : chosen) {
      if (broadcast.payload().length + overhead <= bytesMax) {
        batch.add(broadcast.payload());
      }
      if (broadcast.transmissions() + 1 >= timesMax
          || broadcast.payload().length + overhead > bytesMax) {
        remove(broadcast);
      } else {
        put(
            new Broadcast(
                broadcast.about(),
                broadcast.payload(),
                broadcast.transmissions() + 1,
                broadcast.number()));
      }
    }
    return batch;
  }

  /** Returns how many times to send each broadcast in a group of this size. */
  static int retransmitLimit(int members) {
    return 4 * (int) Math.ceil(Math.log10(members + 1.0));
  }
}
