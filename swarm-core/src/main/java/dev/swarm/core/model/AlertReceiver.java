package dev.swarm.core.model;

import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.ReceiverInfo;
import dev.swarm.v1.ReceiverSpec;
import java.time.Instant;

/** A webhook that is notified of the swarm's problems. Its URL is a secret. */
public record AlertReceiver(Meta meta, ReceiverInfo info) {
  public String id() {
    return info.getSpec().getName();
  }

  public AlertReceiver withMeta(Meta changed) {
    return new AlertReceiver(changed, info);
  }

  public boolean isHeartbeat() {
    return info.getSpec().getFormat() == ReceiverSpec.Format.HEARTBEAT;
  }

  public boolean isSilenced(Instant now) {
    return now.isBefore(Durations.toJava(info.getSilencedUntil()));
  }

  @Override
  public String toString() {
    return "alert receiver " + id();
  }
}
