package dev.swarm.node.client;

import org.slf4j.Logger;

/** Keeps the failures of application code from ending the thread that calls it. */
public final class Callbacks {
  private Callbacks() {}

  /** Runs a listener, logs whatever it throws, and clears the thread's interrupt flag. */
  public static void run(Runnable listener, Logger log, String failureMessage) {
    try {
      listener.run();
    } catch (Throwable e) {
      warn(log, failureMessage, e);
    }
    var _ = Thread.interrupted(); // would end every later wait immediately
  }

  /** An exception's {@code getMessage} is application code too. */
  static void warn(Logger log, String message, Throwable failure) {
    try {
      log.warn(message, failure);
    } catch (Throwable unprintable) {
      log.warn("{}: {}", message, failure.getClass().getName());
    }
  }
}
