package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.wire.PushProtocol;
import dev.swarm.core.model.wire.TransferWindow;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.BeginPushRequest;
import dev.swarm.v1.BeginPushResponse;
import dev.swarm.v1.PushedImagesGrpc;
import dev.swarm.v1.WriteLayerRequest;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Sends a layer's chunks to a real manager in other orders than the client's. */
@Timeout(120)
final class PushChunkOrderTest {
  private static final int CHUNK = PushProtocol.CHUNK_BYTES_MAX;
  private static final String LAYER =
      "a".repeat(CHUNK) + "b".repeat(CHUNK) + "c".repeat(CHUNK) + "end";

  private final Manager manager = Manager.inMemory();
  private PushedImagesGrpc.PushedImagesBlockingStub leader;
  private String push = "";

  @BeforeEach
  void start() {
    LoopbackCluster.done(manager.when(state -> state.featureLevel() >= FeatureLevel.MINIMUM));
    LoopbackCluster.done(manager.ready());
    leader = PushedImagesGrpc.newBlockingStub(manager.localChannel());
  }

  @AfterEach
  void stop() {
    manager.close();
  }

  private BeginPushResponse begin() {
    BeginPushResponse begun =
        leader.beginPush(
            BeginPushRequest.newBuilder()
                .setName("web")
                .setConfig(ByteString.copyFromUtf8(ImageArchives.config(LAYER)))
                .build());
    push = begun.getPushId();
    return begun;
  }

  private void write(long offset, String data) {
    WriteLayerRequest chunk =
        WriteLayerRequest.newBuilder()
            .setPushId(push)
            .setDigest(ImageArchives.digest(LAYER))
            .setOffset(offset)
            .setData(ByteString.copyFromUtf8(data))
            .setLast(data.equals("end"))
            .build();
    assertEquals(PushProtocol.WINDOW, leader.writeLayer(chunk).getWindow());
  }

  private void writeChunks(int... indexes) {
    for (int index : indexes) {
      int start = index * CHUNK;
      write(start, LAYER.substring(start, Math.min(LAYER.length(), start + CHUNK)));
    }
  }

  private void assertPushFails(String words, Executable writes) {
    assertEquals(1, begin().getMissingCount());
    String message =
        String.valueOf(assertThrows(StatusRuntimeException.class, writes).getMessage());
    assertTrue(message.contains(words), message);
  }

  @Test
  void reorderedAndRepeatedChunksNeedOnlyTheLayersSpace() {
    SwarmClient.of(manager.localChannel()).images().setPushLimit("1m");
    assertPushFails(
        "limit of 1 MiB",
        () -> {
          writeChunks(2);
          write(4L * CHUNK, "x");
        });
    var _ = begin();
    writeChunks(2, 1, 2, 0, 1, 3);
    assertEquals(0, begin().getMissingCount());
  }

  @Test
  void misplacedOrWrongChunksAreRejected() {
    assertPushFails("is missing", () -> write(TransferWindow.BYTES_MAX, "x"));
    assertPushFails("is missing", () -> write(1, "x"));
    assertPushFails("is missing", () -> writeChunks(0, 2, 3));
    assertPushFails(
        "data after its end",
        () -> {
          write(4L * CHUNK, "x");
          writeChunks(0, 1, 2, 3);
        });
    assertPushFails(
        "has the digest",
        () -> {
          write(CHUNK, "x".repeat(CHUNK));
          writeChunks(0, 1, 2, 3);
        });
  }
}
