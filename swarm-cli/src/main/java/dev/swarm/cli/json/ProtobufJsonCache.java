package dev.swarm.cli.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.google.protobuf.Message;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Caches the serialized JSON of protobuf messages that many responses or objects contain, such as
 * the spec that all tasks of a service share, to speed up lists. The returned nodes hold JSON text:
 * they can be serialized, but not navigated or modified. Thread-safe.
 */
final class ProtobufJsonCache implements JsonValueConverter {
  /** The approximate heap limit of one cache, enough for the specs of a few thousand services. */
  private static final int BYTES_MAX = 4 << 20;

  private static final int ENTRY_BYTES = 256;

  private final ProtobufJsonMapping mapping;

  /** Created on first use, because the client only reads, and its class path lacks Caffeine. */
  private volatile @Nullable Texts texts;

  ProtobufJsonCache(ProtobufJsonMapping mapping) {
    this.mapping = mapping;
  }

  private final class Texts {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final LoadingCache<Message, SerializedString> written =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(BYTES_MAX)
            .weigher(Texts::heapBytes)
            .build(this::serialize);

    /** Estimates an entry's size. A {@link SerializedString} holds its text twice. */
    private static int heapBytes(Message message, SerializedString json) {
      return ENTRY_BYTES + message.getSerializedSize() + 2 * json.charLength();
    }

    private SerializedString serialize(Message message) throws JsonProcessingException {
      // Serialize to bytes, as responses are: Jackson escapes surrogate pairs only in byte output.
      byte[] json = MAPPER.writeValueAsBytes(mapping.write(message));
      return new SerializedString(new String(json, StandardCharsets.UTF_8));
    }
  }

  private SerializedString text(Message message) {
    Texts cache = texts;
    if (cache == null) {
      cache = new Texts();
      texts = cache;
    }
    return cache.written.get(message);
  }

  @Override
  public Object read(JsonValueWithPath in) {
    return mapping.read(in);
  }

  @Override
  public JsonNode write(Object message) {
    return new POJONode(new RawValue(text((Message) message)));
  }

  /** Returns the message's JSON in UTF-8. The array is shared, and must not be modified. */
  byte[] bytes(Message message) {
    return text(message).asUnquotedUTF8();
  }

  @Override
  public boolean isEmpty(Object value) {
    return false;
  }
}
