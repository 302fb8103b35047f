package dev.swarm.cli.daemon.api.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.eclipse.jetty.util.BufferUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChunkedResponseStreamTest {
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private final List<Integer> writeSizes = new ArrayList<>();
  private boolean complete;
  private final ChunkedResponseStream body =
      new ChunkedResponseStream((last, bytes, callback) -> {
        writeSizes.add(bytes.remaining());
        received.writeBytes(BufferUtil.toArray(bytes));
        complete = last;
        callback.succeeded();
      });

  private static JsonNode element(int number) {
    return JsonNodeFactory.instance.objectNode().put("ID", number).put("Text", "é\n😀");
  }

  private void send(int count, Function<Integer, JsonNode> toJson) throws IOException {
    HttpBodyCodec.writeArray(IntStream.range(0, count).boxed().toList(), toJson, body);
    body.finish();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 1000, 20_000})
  void aStreamedListHasTheSameBytesAsAnArrayWrittenWhole(int count) throws IOException {
    send(count, ChunkedResponseStreamTest::element);

    var whole = JsonNodeFactory.instance.arrayNode();
    IntStream.range(0, count).forEach(number -> whole.add(element(number)));
    assertArrayEquals(HttpBodyCodec.write(whole), received.toByteArray());
    assertTrue(complete);
    assertEquals(received.size() <= ChunkedResponseStream.CHUNK_BYTES, writeSizes.size() == 1);
    assertTrue(writeSizes.stream().allMatch(size -> size < 2 * ChunkedResponseStream.CHUNK_BYTES));
  }

  @Test
  void responseStaysIncompleteIfAListElementCannotBeConverted() {
    assertThrows(
        IllegalStateException.class,
        () ->
            send(
                20_000,
                number -> {
                  if (number == 19_999) {
                    throw new IllegalStateException("cannot convert the last element");
                  }
                  return element(number);
                }));

    assertTrue(received.size() > 0, "earlier elements are sent before later ones are converted");
    assertFalse(complete);
  }
}
