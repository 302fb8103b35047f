package dev.swarm.node.client;

import io.grpc.Channel;
import java.util.function.Supplier;

/** The channel of a node that reports its application's version. */
public record ApplicationCopy(long version, Supplier<Channel> manager)
    implements Supplier<Channel> {
  @Override
  public Channel get() {
    return manager.get();
  }
}
