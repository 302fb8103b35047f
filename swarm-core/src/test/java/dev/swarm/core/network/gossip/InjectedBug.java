package dev.swarm.core.network.gossip;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.core.network.gossip.Message.Ack;
import dev.swarm.core.network.gossip.Message.Alive;
import dev.swarm.core.network.gossip.Message.Dead;
import dev.swarm.core.network.gossip.Message.Exchange;
import dev.swarm.core.network.gossip.Message.Failure;
import dev.swarm.core.network.gossip.Message.IndirectPing;
import dev.swarm.core.network.gossip.Message.Nack;
import dev.swarm.core.network.gossip.Message.Ping;
import dev.swarm.core.network.gossip.Message.Suspect;
import dev.swarm.core.network.gossip.Message.User;
import docker.libnetwork.v1.BulkSync;
import docker.libnetwork.v1.Compound;
import docker.libnetwork.v1.GossipMessage;
import docker.libnetwork.v1.NetworkEntry;
import docker.libnetwork.v1.NetworkPushPull;
import docker.libnetwork.v1.Simple;
import docker.libnetwork.v1.TableEvent;
import java.util.List;
import java.util.Optional;

/**
 * Bugs that are injected into the gossip simulation to prove that its checks detect them. Each
 * alters received messages or the members' environment.
 */
enum InjectedBug {
  /** A restarted member keeps its name. */
  OLD_NAME,
  /** Messages are encrypted with the newest key, which some members do not have yet. */
  NEWEST_KEY,
  /** All entry updates carry the same Lamport time. */
  STANDING_CLOCK,
  /** For some entries, a stale value from a bulk sync overrides newer updates. */
  STALE_ROW,
  /** Bulk syncs omit tombstones. */
  HASTY_REAPING,
  /** A tombstone's lifetime restarts at each member that receives it. */
  ENDLESS_TOMBSTONE,
  /** A suspected member neither refutes the suspicion nor answers pings that carry it. */
  NO_REFUTATION,
  /** Push/pull syncs lose the flag that a member has left a network. */
  UNSEEN_LEAVING;

  private static final int TOMBSTONE_SECONDS = 1800;

  /** Alters an entry update, or drops it by returning empty. */
  @FunctionalInterface
  private interface EventMutation {
    Optional<TableEvent.Builder> in(TableEvent.Builder event, boolean bySync);
  }

  /** Returns the messages that {@code self} receives in place of {@code sent}. */
  List<Message> received(Message sent, String self, long now) {
    return switch (this) {
      case OLD_NAME, NEWEST_KEY -> List.of(sent);
      case STANDING_CLOCK -> changed(sent, (event, _) -> Optional.of(event.setLTime(1)));
      case STALE_ROW ->
          changed(
              sent,
              (event, bySync) ->
                  Optional.of(
                      bySync && event.getKey().hashCode() % 8 == 0 ? event.setLTime(now) : event));
      case HASTY_REAPING ->
          changed(
              sent,
              (event, bySync) -> Optional.of(event).filter(builder -> !bySync || lives(event)));
      case ENDLESS_TOMBSTONE ->
          changed(
              sent,
              (event, _) ->
                  Optional.of(lives(event) ? event : event.setResidualReapTime(TOMBSTONE_SECONDS)));
      case NO_REFUTATION -> unaccused(sent, self);
      case UNSEEN_LEAVING -> List.of(sent instanceof Exchange all ? withoutLeaving(all) : sent);
    };
  }

  boolean ignores(List<Message> datagram, String self) {
    return this == NO_REFUTATION
        && datagram.stream()
            .anyMatch(sent -> sent instanceof Suspect suspect && suspect.node().equals(self));
  }

  private static boolean lives(TableEvent.Builder event) {
    return event.getType() != TableEvent.Type.DELETE;
  }

  private static List<Message> unaccused(Message sent, String self) {
    return switch (sent) {
      case Suspect suspect when suspect.node().equals(self) -> List.of();
      case Dead dead when dead.node().equals(self) -> List.of();
      case Exchange all ->
          List.of(
              new Exchange(
                  all.joins(),
                  all.peers().stream().filter(peer -> !peer.name().equals(self)).toList(),
                  all.state()));
      case Suspect suspect -> List.of(sent);
      case Dead dead -> List.of(sent);
      case Alive alive -> List.of(sent);
      case Ack ack -> List.of(sent);
      case Nack nack -> List.of(sent);
      case Ping ping -> List.of(sent);
      case IndirectPing ping -> List.of(sent);
      case User user -> List.of(sent);
      case Failure failure -> List.of(sent);
    };
  }

  private static Exchange withoutLeaving(Exchange all) {
    try {
      GossipMessage message = GossipMessage.parseFrom(all.state());
      NetworkPushPull.Builder state = NetworkPushPull.newBuilder().mergeFrom(message.getData());
      state.getNetworksBuilderList().forEach(NetworkEntry.Builder::clearLeaving);
      return new Exchange(
          all.joins(),
          all.peers(),
          NetworkDbEnvelope.of(message.getType(), state.build()).toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private static List<Message> changed(Message sent, EventMutation eventMutation) {
    try {
      return List.of(
          sent instanceof User user
              ? new User(changed(user.payload(), eventMutation, false).toByteString())
              : sent);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private static GossipMessage changed(
      ByteString payload, EventMutation eventMutation, boolean bySync)
      throws InvalidProtocolBufferException {
    GossipMessage message = GossipMessage.parseFrom(payload);
    if (message.getType() == GossipMessage.Type.BULK_SYNC) {
      BulkSync sync = BulkSync.parseFrom(message.getData());
      ByteString rows = changed(sync.getPayload(), eventMutation, true).toByteString();
      return NetworkDbEnvelope.of(message.getType(), sync.toBuilder().setPayload(rows).build());
    }
    if (message.getType() != GossipMessage.Type.COMPOUND) {
      return message;
    }
    Compound.Builder changed = Compound.newBuilder();
    for (Simple part : Compound.parseFrom(message.getData()).getMessagesList()) {
      GossipMessage event = GossipMessage.parseFrom(part.getPayload());
      eventMutation
          .in(TableEvent.newBuilder().mergeFrom(event.getData()), bySync)
          .map(wrong -> NetworkDbEnvelope.of(event.getType(), wrong.build()).toByteString())
          .ifPresent(wrong -> changed.addMessagesBuilder().setPayload(wrong));
    }
    return NetworkDbEnvelope.of(message.getType(), changed.build());
  }
}
