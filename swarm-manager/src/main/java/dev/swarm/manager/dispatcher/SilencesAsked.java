package dev.swarm.manager.dispatcher;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.port.EventLoop;
import dev.swarm.core.port.Reason;
import dev.swarm.core.store.Delta;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.loop.CommitListener;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the leader every second for the time since each node's last heartbeat. If this follower
 * becomes the leader, it continues the timeouts from those values.
 */
public final class SilencesAsked implements CommitListener {
  private static final Logger LOG = LoggerFactory.getLogger(SilencesAsked.class);
  private static final Duration EVERY = Duration.ofSeconds(1);

  private final EventLoop events;
  private final Supplier<CompletionStage<Map<NodeId, Duration>>> ask;
  private final Consumer<Map<NodeId, Duration>> told;
  private volatile boolean leading;

  /**
   * Starts polling the leader every second for the time since each node's last heartbeat.
   *
   * @param ask queries the leader; completes or fails within seconds
   * @param told receives each answer, on any thread
   */
  public SilencesAsked(
      EventLoop events,
      Supplier<CompletionStage<Map<NodeId, Duration>>> ask,
      Consumer<Map<NodeId, Duration>> told) {
    this.events = events;
    this.ask = ask;
    this.told = told;
    askLater();
  }

  private void askLater() {
    events.schedule(EVERY, this::askNow);
  }

  private void askNow() {
    if (leading) {
      askLater();
      return;
    }
    ask.get()
        .whenComplete(
            (silences, failure) -> {
              if (failure != null) {
                LOG.debug(
                    "cannot ask the leader for the time since each node's last heartbeat: {}",
                    Reason.of(failure));
              } else if (!leading) {
                told.accept(silences);
              }
              askLater();
            });
  }

  @Override
  public void committed(Snapshot snapshot, List<Delta> deltas) {}

  @Override
  public void leading(boolean leads) {
    leading = leads;
  }
}
