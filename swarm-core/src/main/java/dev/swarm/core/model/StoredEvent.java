package dev.swarm.core.model;

import dev.swarm.v1.HistoryEvent;

/** An entry of the event history. */
public record StoredEvent(Meta meta, HistoryEvent event) {
  public String id() {
    return event.getId();
  }

  public StoredEvent withMeta(Meta newMeta) {
    return new StoredEvent(newMeta, event);
  }
}
