package dev.swarm.node.client;

import dev.swarm.v1.HistoryEvent;
import dev.swarm.v1.ListEventsRequest;
import dev.swarm.v1.ListEventsResponse;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Polls the event history on the reader's thread. */
final class HistoryFeed implements Feed<HistoryEvent> {
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration FOREVER = Duration.ofDays(365L * 100);

  private final Function<ListEventsRequest, ListEventsResponse> read;
  private final Queue<HistoryEvent> items = new ArrayDeque<>();
  private final CountDownLatch closed = new CountDownLatch(1);
  private ListEventsRequest request;

  HistoryFeed(ListEventsRequest request, Function<ListEventsRequest, ListEventsResponse> read) {
    this.request = request;
    this.read = read;
    fetch();
  }

  @Override
  public Optional<HistoryEvent> poll(Duration timeout) {
    return fill(timeout) ? Optional.of(items.remove()) : Optional.empty();
  }

  @Override
  public Iterator<HistoryEvent> iterator() {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return fill(FOREVER);
      }

      @Override
      public HistoryEvent next() {
        if (items.isEmpty() && !hasNext()) {
          throw new NoSuchElementException("no more events: the feed is closed");
        }
        return items.remove();
      }
    };
  }

  @Override
  public void close() {
    closed.countDown();
  }

  private boolean fill(Duration timeout) {
    Deadline deadline = RetryingManagerConnection.after(timeout);
    try {
      while (items.isEmpty()) {
        long pause = Math.min(INTERVAL.toNanos(), deadline.timeRemaining(TimeUnit.NANOSECONDS));
        if (closed.await(pause, TimeUnit.NANOSECONDS)) {
          return false;
        }
        fetch();
        if (items.isEmpty() && deadline.isExpired()) {
          return false;
        }
      }
      return closed.getCount() > 0;
    } catch (InterruptedException e) {
      close();
      throw RetryingManagerConnection.interrupted(e);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private void fetch() {
    ListEventsResponse response = read.apply(request);
    items.addAll(response.getEventsList());
    request = request.toBuilder().setAfter(response.getCursor()).build();
  }
}
