package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import dev.swarm.worker.api.UnavailableException;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * A stream of events or log lines from the swarm. A feed reconnects by itself, for example after a
 * leader change. Close it to release the subscription.
 *
 * <p>Each item is delivered once. Only one thread may read at a time, but any thread may call
 * {@link #close}. Reading throws {@link UnavailableException} if the feed cannot reconnect within
 * the client's timeout; the feed is then closed.
 *
 * @param <T> the type of item
 */
@PublicApi
public interface Feed<T> extends Iterable<T>, AutoCloseable {
  /** Returns the next item, or empty if the timeout expires or the feed has ended. */
  Optional<T> poll(Duration timeout);

  /** Returns an iterator that blocks until the next item arrives or the feed ends. */
  @Override
  Iterator<T> iterator();

  /** Returns the remaining items as a blocking stream. Closing the stream closes the feed. */
  default Stream<T> stream() {
    return StreamSupport.stream(
            Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED), false)
        .onClose(this::close);
  }

  /** Ends the feed, and wakes a blocked reader. Closing a feed again has no effect. */
  @Override
  void close();
}
