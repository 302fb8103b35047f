package dev.swarm.core.gossip;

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
final class Rumours {
  private static final int WAITING_MAX = 50_000;

  private record Rumour(Object about, byte[] news, int told, long number) {}

  private final Map<Object, Rumour> byAbout = new HashMap<>();
  private final TreeSet<Rumour> order =
      new TreeSet<>(
          Comparator.comparingInt(Rumour::told)
              .thenComparing(Comparator.comparingLong(Rumour::number).reversed()));
  private long numbers;

  void add(Object about, byte[] news) {
    put(new Rumour(about, news, 0, numbers++));
    if (order.size() > WAITING_MAX) {
      remove(order.last());
    }
  }

  private void put(Rumour rumour) {
    Rumour before = byAbout.put(rumour.about(), rumour);
    if (before != null) {
      order.remove(before);
    }
    order.add(rumour);
  }

  private void remove(Rumour rumour) {
    order.remove(rumour);
    byAbout.remove(rumour.about());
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
  List<byte[]> tell(int bytesMax, int overhead, int countMax, int timesMax) {
    List<Rumour> chosen = new ArrayList<>();
    int left = bytesMax;
    for (Rumour rumour : order) {
      if (chosen.size() == countMax || left <= overhead) {
        break;
      }
      int size = rumour.news().length + overhead;
      if (size <= left) {
        left -= size;
        chosen.add(rumour);
      } else if (rumour.news().length + overhead > bytesMax) {
        chosen.add(rumour); // too large for a datagram: dropped below, and left to the TCP sync
      }
    }
    List<byte[]> news = new ArrayList<>();
    for (Rumour rumour : chosen) {
      if (rumour.news().length + overhead <= bytesMax) {
        news.add(rumour.news());
      }
      if (rumour.told() + 1 >= timesMax || rumour.news().length + overhead > bytesMax) {
        remove(rumour);
      } else {
        put(new Rumour(rumour.about(), rumour.news(), rumour.told() + 1, rumour.number()));
      }
    }
    return news;
  }

  /** Returns how often to send each broadcast in a group of this size. */
  static int timesFor(int members) {
    return 4 * (int) Math.ceil(Math.log10(members + 1.0));
  }
}
