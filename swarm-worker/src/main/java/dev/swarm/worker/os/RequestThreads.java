package dev.swarm.worker.os;

import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ThreadPool;
import org.eclipse.jetty.util.thread.VirtualThreadPool;

/**
 * Creates the thread pools of HTTP servers. Jetty's pools allow 200 threads by default, and each
 * stream of logs or events occupies one, so a log collector could block every other request. These
 * pools have no limit: a server limits its connections instead, unless it trusts its clients.
 */
public final class RequestThreads {
  private RequestThreads() {}

  /** Returns the pool that needs the least memory for an open stream. */
  public static ThreadPool virtual() {
    return new VirtualThreadPool(/* maxTasks= */ 0);
  }

  /** Returns the pool with the lowest latency. A virtual thread's read wakes two other threads. */
  public static ThreadPool platform(String name) {
    QueuedThreadPool pool = new QueuedThreadPool(Integer.MAX_VALUE, 1);
    pool.setName(name);
    pool.setDaemon(true);
    pool.setStopTimeout(0); // a request's thread ends when the server closes its connection
    return pool;
  }
}
