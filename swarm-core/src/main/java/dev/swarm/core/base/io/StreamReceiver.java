package dev.swarm.core.base.io;

/** The receiving end of a stream of messages. Calls come one at a time, in order. */
public interface StreamReceiver<T> {
  void next(T message);

  /**
   * Whether a message would be sent immediately rather than queued. Senders that can coalesce
   * messages check this first.
   */
  default boolean isReady() {
    return true;
  }

  /** Reports the end of the stream, with a human-readable {@code cause}. */
  void closed(String cause);
}
