package dev.swarm.cli.daemon.api.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;

/**
 * Reads and writes HTTP bodies. A JSON request body must be one value in valid UTF-8, within a size
 * limit.
 */
public final class HttpBodyCodec {
  public static final int BYTES_MAX = 4 << 20;
  private static final int NESTING_MAX = 100;
  private static final int NUMBER_LENGTH_MAX = 100;

  private static final ObjectMapper MAPPER =
      new ObjectMapper(
          JsonFactory.builder()
              .streamReadConstraints(
                  StreamReadConstraints.builder()
                      .maxNestingDepth(NESTING_MAX)
                      .maxNumberLength(NUMBER_LENGTH_MAX)
                      .build())
              .build());

  private HttpBodyCodec() {}

  /**
   * Parses the request's body as JSON. An empty body yields an empty object.
   *
   * @throws ApiErrorException 400 if the body is invalid, 413 if it is too large
   * @throws IOException if the client disconnected
   */
  static JsonNode read(Request request) throws IOException {
    return read(request, bytes(request));
  }

  static byte[] bytes(Request request) throws IOException {
    if (request.getLength() > BYTES_MAX) {
      throw tooLarge();
    }
    byte[] bytes;
    try (InputStream in = Content.Source.asInputStream(request)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
      if (bytes.length > BYTES_MAX) {
        throw tooLarge();
      }
    }
    return bytes;
  }

  /**
   * Returns the body as a stream, whose reads fail with a 413 error after {@code bytesMax} bytes.
   */
  static InputStream stream(Request request, long bytesMax) {
    if (request.getLength() > bytesMax) {
      throw streamTooLarge(bytesMax);
    }
    return new FilterInputStream(Content.Source.asInputStream(request)) {
      private long left = bytesMax;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        int count = super.read(into, offset, length);
        left -= Math.max(0, count);
        if (left < 0) {
          throw streamTooLarge(bytesMax);
        }
        return count;
      }
    };
  }

  private static ApiErrorException streamTooLarge(long bytesMax) {
    return new ApiErrorException(
        413, "the request body is larger than " + (bytesMax >> 20) + " MiB, the maximum size");
  }

  static JsonNode read(Request request, byte[] bytes) {
    if (bytes.length == 0) {
      return JsonNodeFactory.instance.objectNode();
    }
    requireJson(request.getHeaders().get(HttpHeader.CONTENT_TYPE));
    return parse(decodeUtf8(bytes));
  }

  static byte[] write(JsonNode node) throws IOException {
    byte[] json = MAPPER.writeValueAsBytes(node);
    byte[] line = Arrays.copyOf(json, json.length + 1);
    line[json.length] = '\n';
    return line;
  }

  /**
   * Writes the same bytes as {@link #write} would for an array, but converts one element at a time.
   */
  static <T> void writeArray(List<T> elements, Function<T, JsonNode> toJson, OutputStream out)
      throws IOException {
    SerializerProvider serializers = MAPPER.getSerializerProviderInstance();
    // Not closed after a failure, because closing would write the array's end.
    JsonGenerator generator = MAPPER.createGenerator(out);
    generator.writeStartArray();
    for (T element : elements) {
      toJson.apply(element).serialize(generator, serializers);
    }
    generator.writeEndArray();
    generator.writeRaw('\n');
    generator.close();
  }

  public static JsonNode parse(String text) {
    try (JsonParser parser = MAPPER.createParser(text)) {
      JsonNode node = MAPPER.readTree(parser);
      if (node == null || node.isMissingNode()) {
        throw ApiErrorException.badRequest("invalid JSON: got EOF while reading request body");
      }
      if (parser.nextToken() != null) {
        throw ApiErrorException.badRequest("unexpected content after JSON");
      }
      return node;
    } catch (JsonProcessingException e) {
      throw ApiErrorException.badRequest(
          "invalid JSON: "
              + e.getOriginalMessage().lines().findFirst().orElse("")
              + errorLocation(e));
    } catch (IOException e) {
      throw new IllegalStateException("cannot read the buffered request body", e);
    }
  }

  private static String errorLocation(JsonProcessingException e) {
    return e.getLocation() == null
        ? ""
        : " at line " + e.getLocation().getLineNr() + " column " + e.getLocation().getColumnNr();
  }

  private static void requireJson(String contentType) {
    String type = contentType == null ? "" : contentType;
    String mime = type.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    if (!mime.equals("application/json")) {
      throw ApiErrorException.badRequest(
          "unsupported Content-Type header (" + type + "): must be 'application/json'");
    }
  }

  /** Decodes UTF-8, and rejects invalid bytes instead of replacing them. */
  private static String decodeUtf8(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .onMalformedInput(CodingErrorAction.REPORT)
          .onUnmappableCharacter(CodingErrorAction.REPORT)
          .decode(in)
          .toString();
    } catch (CharacterCodingException e) {
      throw ApiErrorException.badRequest(
          "invalid JSON: the request body is not valid UTF-8 at byte " + in.position());
    }
  }

  private static ApiErrorException tooLarge() {
    return new ApiErrorException(
        413,
        "the request body is larger than 4 MiB, the maximum for a swarm request; put large data"
            + " into an image or a volume");
  }
}
