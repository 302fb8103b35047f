package dev.swarm.cli.node.engineapi.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import com.google.protobuf.Message;

/**
 * All rows of a shape, and what they have written lately. A message is read field by field, by
 * reflection, and most fields are empty: to copy its JSON is several times quicker. Safe for use by
 * many threads.
 */
final class Remembered implements Shape.Member {
  /** Of the messages as they are on the wire; their JSON takes some ten times as much. */
  private static final int BYTES_MAX = 512 << 10;

  /** What the smallest message counts as. */
  private static final int ENTRY_BYTES = 256;

  private final Shape shape;
  private final LoadingCache<Message, ObjectNode> written;

  Remembered(Shape shape) {
    this.shape = shape;
    written =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(BYTES_MAX)
            .<Message, ObjectNode>weigher((message, _) -> ENTRY_BYTES + message.getSerializedSize())
            .build(shape::write);
  }

  @Override
  public void read(JsonIn.Members in, Message.Builder into) {
    shape.merge(in, into);
  }

  @Override
  public void write(Message from, ObjectNode out) {
    // A copy: callers add to what they get, and take from it.
    written.get(from).forEachEntry((name, value) -> out.set(name, value.deepCopy()));
  }
}
