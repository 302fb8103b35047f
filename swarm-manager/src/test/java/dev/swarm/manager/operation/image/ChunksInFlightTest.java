package dev.swarm.manager.operation.image;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.Clock;
import dev.swarm.core.model.wire.PushProtocol;
import dev.swarm.host.image.BlobDownload;
import dev.swarm.v1.BlobChunk;
import dev.swarm.v1.WriteLayerRequest;
import dev.swarm.v1.WriteLayerResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the chunks that uploads and downloads keep in flight to a distant peer. */
@Timeout(60)
class ChunksInFlightTest {
  private static final int CHUNK = PushProtocol.CHUNK_BYTES_MAX;
  private static final int CHUNKS = 64;
  private static final int FIRST_HELD = 20;

  private final Set<Long> open = ConcurrentHashMap.newKeySet();
  private final AtomicLong widest = new AtomicLong();

  /** Each call seems to take 150 ms. */
  private static final class DistantClock implements Clock {
    private static final ThreadLocal<AtomicLong> NANOS = ThreadLocal.withInitial(AtomicLong::new);

    @Override
    public Instant now() {
      return Instant.EPOCH;
    }

    @Override
    public long nanoTime() {
      return NANOS.get().addAndGet(150_000_000);
    }
  }

  /** Holds the answers from {@link #FIRST_HELD} on, until a whole window has arrived. */
  private void answer(long offset, Phaser window) {
    long index = offset / CHUNK;
    open.add(index);
    widest.accumulateAndGet(index - Collections.min(open) + 1, Math::max);
    if (index >= FIRST_HELD && index < FIRST_HELD + window.getRegisteredParties()) {
      window.arriveAndAwaitAdvance();
    }
    open.remove(index);
  }

  private static void upload(int window, Consumer<WriteLayerRequest> leader) throws IOException {
    new LayerUpload(
            chunk -> {
              leader.accept(chunk);
              return WriteLayerResponse.newBuilder().setWindow(window).build();
            },
            NoSuchElementException.class::isInstance,
            new DistantClock())
        .send(
            WriteLayerRequest.getDefaultInstance(),
            new ByteArrayInputStream(new byte[CHUNKS * CHUNK]));
  }

  @ParameterizedTest
  @CsvSource({"32, 32", "1000, 32", "0, 1"})
  void uploadFillsTheLeadersWindowAndSendsTheLastChunkAlone(int announced, int expected)
      throws IOException {
    Phaser window = new Phaser(expected);
    upload(
        announced,
        chunk -> {
          assertTrue(!chunk.getLast() || open.isEmpty());
          answer(chunk.getOffset(), window);
        });
    assertEquals(1, window.getPhase());
    assertTrue(widest.get() <= expected);
  }

  @Test
  void uploadReportsWhyALaterChunkEndedThePush() {
    assertThrows(
        IllegalStateException.class,
        () ->
            upload(
                32,
                chunk -> {
                  if (chunk.getOffset() > 0) {
                    throw chunk.getOffset() == 2 * CHUNK
                        ? new IllegalStateException("no room")
                        : new NoSuchElementException("unknown push");
                  }
                }));
  }

  @Test
  void downloadRequestsEightMebibytesAheadAndKeepsTheOrder() throws IOException {
    byte[] blob = new byte[CHUNKS * CHUNK + 1];
    new Random(1).nextBytes(blob);
    Phaser window = new Phaser(32);
    BlobDownload.Source source =
        offset -> {
          answer(offset, window);
          int length = Math.min(CHUNK, blob.length - (int) offset);
          return BlobChunk.newBuilder()
              .setSize(blob.length)
              .setData(ByteString.copyFrom(blob, (int) offset, length))
              .build();
        };
    ByteArrayOutputStream received = new ByteArrayOutputStream();
    try (BlobDownload download = new BlobDownload(source, 0, new DistantClock())) {
      while (download.hasNext()) {
        download.next().getData().writeTo(received);
      }
    }
    assertArrayEquals(blob, received.toByteArray());
    assertTrue(widest.get() <= 32);
  }
}
