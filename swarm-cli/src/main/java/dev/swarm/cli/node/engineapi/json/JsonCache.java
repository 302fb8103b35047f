package dev.swarm.cli.node.engineapi.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.google.protobuf.Message;

/**
 * Caches the JSON of recently written protobuf messages. Copying cached JSON is several times
 * faster than reading every field by reflection. Thread-safe.
 */
final class JsonCache implements JsonMapping.FieldRule {
  /** The cache's capacity in protobuf bytes; the cached JSON is about ten times larger. */
  private static final int BYTES_MAX = 512 << 10;

  private static final int ENTRY_BYTES = 256;

  private final JsonMapping jsonMapping;
  private final LoadingCache<Message, ObjectNode> written;

  JsonCache(JsonMapping jsonMapping) {
    this.jsonMapping = jsonMapping;
    written =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(BYTES_MAX)
            .<Message, ObjectNode>weigher((message, _) -> ENTRY_BYTES + message.getSerializedSize())
            .build(jsonMapping::write);
  }

  @Override
  public void read(JsonInput.Members in, Message.Builder into) {
    jsonMapping.merge(in, into);
  }

  @Override
  public void write(Message from, ObjectNode out) {
    // Copy, because callers modify the result.
    written.get(from).forEachEntry((name, value) -> out.set(name, value.deepCopy()));
  }
}
