package dev.swarm.core.network.gossip;

import com.google.protobuf.MessageLite;
import dev.swarm.core.network.gossip.Message.User;
import docker.libnetwork.v1.GossipMessage;

/** Wraps a NetworkDB message in an envelope that carries its type. */
final class NetworkDbEnvelope {
  private NetworkDbEnvelope() {}

  static GossipMessage of(GossipMessage.Type type, MessageLite data) {
    return GossipMessage.newBuilder().setType(type).setData(data.toByteString()).build();
  }

  static User user(GossipMessage.Type type, MessageLite data) {
    return new User(of(type, data).toByteString());
  }
}
