package dev.swarm.core.network.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.TaskId;
import dev.swarm.v1.NetworkDescription;
import dev.swarm.v1.NetworkPiece;
import dev.swarm.v1.NetworkUpdate;
import dev.swarm.v1.Prefix;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.DeflaterOutputStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class NetworkUpdateCodecProperties {

  private static Optional<ViewChange> read(List<NetworkUpdate> messages) {
    UpdateReader reader = new UpdateReader();
    Optional<ViewChange> last = Optional.empty();
    for (NetworkUpdate message : messages) {
      assertTrue(last.isEmpty(), "nothing comes after the end");
      last = reader.take(message, NetworkView.EMPTY);
    }
    return last;
  }

  @Property(tries = 300)
  void networkChangeRoundTripsThroughProtobufMessages(@ForAll long seed) {
    RandomNetworkGenerator views = new RandomNetworkGenerator(seed);
    NetworkView before = views.view(1);
    NetworkView after = views.view(2);

    ViewChange got = read(UpdateWriter.write(ViewChange.between(before, after))).orElseThrow();

    NetworkView made = before.apply(got);
    assertEquals(after.index(), made.index());
    assertTrue(ViewChange.between(made, after).networks().isEmpty());
    assertTrue(ViewChange.between(after, made).networks().isEmpty());
  }

  @Test
  void damagedOrOversizedCompressedUpdateIsRejected() throws IOException {
    ByteString.Output huge = ByteString.newOutput();
    try (OutputStream out = new DeflaterOutputStream(huge)) {
      out.write(new byte[UpdateCompression.INFLATED_BYTES_MAX + 1]);
    }
    for (ByteString bytes :
        List.of(
            huge.toByteString(),
            huge.toByteString().substring(0, 9),
            ByteString.copyFromUtf8("text"))) {
      NetworkUpdate update = NetworkUpdate.newBuilder().setCompressedPieces(bytes).build();
      assertThrows(
          IllegalArgumentException.class, () -> new UpdateReader().take(update, NetworkView.EMPTY));
    }
  }

  @Test
  void encryptedFlagSurvivesEncodingAndDecoding() {
    NetworkShape shape =
        new NetworkShape("id", "name", List.of(), 4097, OptionalInt.empty(), false, false, true);
    NetworkView view = new NetworkView(1, new TreeMap<>(Map.of("id", NetworkState.of(shape))));

    ViewChange got =
        read(UpdateWriter.write(ViewChange.between(NetworkView.EMPTY, view))).orElseThrow();

    assertEquals(
        List.of(shape),
        NetworkView.EMPTY.apply(got).networks().values().stream()
            .map(NetworkState::shape)
            .toList());
  }

  @Test
  void largeNetworkIsSplitAndAppliedOnlyWhenComplete() {
    int tasks = 3 * UpdateWriter.OBJECTS_MAX;
    SortedMap<TaskId, Optional<NetworkEndpoint>> endpoints = new TreeMap<>();
    for (int i = 0; i < tasks; i++) {
      TaskId id = new TaskId("task" + i);
      endpoints.put(
          id,
          Optional.of(
              new NetworkEndpoint(
                  id,
                  new Ipv4(0x0a000000 + i),
                  new NodeId("node"),
                  ServiceId.NONE,
                  List.of(),
                  List.of(),
                  false,
                  true)));
    }
    NetworkState state =
        NetworkState.of(RandomNetworkGenerator.shape(1))
            .apply(
                new NetworkChange(Optional.empty(), endpoints, new TreeMap<>(), new TreeMap<>()));
    ViewChange whole =
        new ViewChange(7, new TreeMap<>(Map.of("network1", new ViewChange.Whole(state))));

    List<NetworkUpdate> messages = UpdateWriter.write(whole);

    assertEquals(3, messages.size());
    assertTrue(
        messages.stream()
            .flatMap(message -> message.getPiecesList().stream())
            .allMatch(piece -> piece.getEndpointsCount() <= UpdateWriter.OBJECTS_MAX));
    assertEquals(Optional.empty(), read(messages.subList(0, 2)));
    for (NetworkUpdate message : messages) {
      NetworkUpdate compressed = UpdateCompression.compress(message);
      assertTrue(compressed.getSerializedSize() < message.getSerializedSize() / 2);
      assertEquals(message.getPiecesList(), UpdateCompression.pieces(compressed));
      assertEquals(message.getEnd(), compressed.getEnd());
      assertEquals(message.getIndex(), compressed.getIndex());
    }
    NetworkView made = NetworkView.EMPTY.apply(read(messages).orElseThrow());
    assertEquals(
        tasks,
        Optional.ofNullable(made.networks().get("network1")).orElseThrow().endpoints().size());
  }

  @Test
  void updateWithoutNetworkDescriptionOrWithInvalidPrefixIsRejected() {
    NetworkPiece.Builder piece = NetworkPiece.newBuilder().setNetworkId("network1").setAnew(true);
    NetworkUpdate nameless = NetworkUpdate.newBuilder().setEnd(true).addPieces(piece).build();
    NetworkUpdate wide =
        NetworkUpdate.newBuilder()
            .setEnd(true)
            .addPieces(
                piece.setDescription(
                    NetworkDescription.newBuilder().addSubnets(Prefix.newBuilder().setLength(33))))
            .build();

    assertThrows(
        IllegalArgumentException.class, () -> new UpdateReader().take(nameless, NetworkView.EMPTY));
    assertThrows(
        IllegalArgumentException.class, () -> new UpdateReader().take(wide, NetworkView.EMPTY));
  }
}
