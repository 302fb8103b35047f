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
 * A parsed DNS query with exactly one question.
 *
 * @param bytes the message as received
 * @param asked the question record
 * @param bytesMax the maximum size of a UDP response
 * @param extended whether the client supports EDNS
 */
record DnsQuery(byte[] bytes, Record asked, int bytesMax, boolean extended) {
  /** The maximum query size. A name has at most 255 bytes, and a query holds little else. */
  static final int BYTES_MAX = 4096;

  private static final int PLAIN_BYTES = 512;
  // The largest size that avoids IP fragmentation on all common paths.
  private static final int EXTENDED_BYTES = 1232;

  sealed interface ParseResult {
    record Asked(DnsQuery query) implements ParseResult {}

    record Refused(byte[] reply) implements ParseResult {}

    /** Input that is not a DNS query. It gets no reply, which prevents reflection loops. */
    record Nothing() implements ParseResult {}
  }

  static ParseResult read(byte[] bytes) {
    if (bytes.length < Header.LENGTH || bytes.length > BYTES_MAX) {
      return new ParseResult.Nothing();
    }
    Header header;
    try {
      header = new Header(Arrays.copyOf(bytes, Header.LENGTH));
    } catch (IOException e) {
      return new ParseResult.Nothing();
    }
    if (header.getFlag(Flags.QR)) {
      return new ParseResult.Nothing();
    }
    if (header.getOpcode() != Opcode.QUERY) {
      return new ParseResult.Refused(
          DnsResponseEncoder.failure(header, Optional.empty(), Rcode.NOTIMP));
    }
    Optional<Message> message = parsed(bytes);
    if (message.isEmpty() || message.get().getSection(Section.QUESTION).size() != 1) {
      return new ParseResult.Refused(
          DnsResponseEncoder.failure(header, Optional.empty(), Rcode.FORMERR));
    }
    Record asked = message.get().getSection(Section.QUESTION).get(0);
    OPTRecord options = message.get().getOPT();
    int bytesMax =
        options == null
            ? PLAIN_BYTES
            : Math.clamp(options.getPayloadSize(), PLAIN_BYTES, EXTENDED_BYTES);
    return new ParseResult.Asked(new DnsQuery(bytes, asked, bytesMax, options != null));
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

  boolean isTransfer() {
    return asked.getType() == Type.AXFR || asked.getType() == Type.IXFR;
  }
}
