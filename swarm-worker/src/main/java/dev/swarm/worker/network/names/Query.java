package dev.swarm.worker.network.names;

import dev.swarm.core.names.Question;
import dev.swarm.core.names.Question.Kind;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * A message that asks one question.
 *
 * @param bytes as it came
 * @param asked the question's record
 * @param bytesMax how long an answer by UDP may be
 * @param extended whether the asker knows EDNS
 */
record Query(byte[] bytes, Record asked, int bytesMax, boolean extended) {
  /** No question is longer: a name has 255 bytes, and there is little else in it. */
  static final int BYTES_MAX = 4096;

  private static final int PLAIN_BYTES = 512;
  // What passes everywhere without fragments.
  private static final int EXTENDED_BYTES = 1232;

  /** What comes in: a query, or what it is answered with at once. */
  sealed interface Received {
    record Asked(Query query) implements Received {}

    record Refused(byte[] reply) implements Received {}

    /** No message, or an answer to one: silence, so that nobody is made to talk with itself. */
    record Nothing() implements Received {}
  }

  static Received read(byte[] bytes) {
    if (bytes.length < Header.LENGTH || bytes.length > BYTES_MAX) {
      return new Received.Nothing();
    }
    Header header;
    try {
      header = new Header(Arrays.copyOf(bytes, Header.LENGTH));
    } catch (IOException e) {
      return new Received.Nothing();
    }
    if (header.getFlag(Flags.QR)) {
      return new Received.Nothing();
    }
    if (header.getOpcode() != Opcode.QUERY) {
      return new Received.Refused(Replies.failure(header, Optional.empty(), Rcode.NOTIMP));
    }
    Optional<Message> message = parsed(bytes);
    if (message.isEmpty() || message.get().getSection(Section.QUESTION).size() != 1) {
      return new Received.Refused(Replies.failure(header, Optional.empty(), Rcode.FORMERR));
    }
    Record asked = message.get().getSection(Section.QUESTION).get(0);
    OPTRecord options = message.get().getOPT();
    int bytesMax =
        options == null
            ? PLAIN_BYTES
            : Math.clamp(options.getPayloadSize(), PLAIN_BYTES, EXTENDED_BYTES);
    return new Received.Asked(new Query(bytes, asked, bytesMax, options != null));
  }

  private static Optional<Message> parsed(byte[] bytes) {
    try {
      return Optional.of(new Message(bytes));
    } catch (IOException | IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  Header header() {
    try {
      return new Header(Arrays.copyOf(bytes, Header.LENGTH));
    } catch (IOException e) {
      throw new IllegalStateException(
          "cannot parse the header of an already validated DNS query", e);
    }
  }

  Question question() {
    boolean internet = asked.getDClass() == DClass.IN || asked.getDClass() == DClass.ANY;
    Kind kind =
        switch (asked.getType()) {
          case Type.A -> Kind.ADDRESS;
          case Type.PTR -> Kind.POINTER;
          case Type.AAAA, Type.MX -> Kind.EMPTY;
          default -> Kind.OTHER;
        };
    return new Question(
        asked.getName().toString(/* omitFinalDot= */ true), internet ? kind : Kind.OTHER);
  }

  /** Whether the answer would be many messages. */
  boolean isTransfer() {
    return asked.getType() == Type.AXFR || asked.getType() == Type.IXFR;
  }
}
