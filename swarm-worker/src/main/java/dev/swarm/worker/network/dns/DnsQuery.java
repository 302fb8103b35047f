package dev.swarm.worker.network.dns;

import dev.swarm.core.network.dns.Question;
import dev.swarm.core.network.dns.Question.Kind;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * A parsed DNS query with exactly one question.
 *
 * @param bytes the message as received
 * @param questionEnd the offset after the question, which follows the header
 * @param bytesMax the maximum size of a UDP response
 * @param extended whether the client supports EDNS
 */
record DnsQuery(
    byte[] bytes,
    int questionEnd,
    Question question,
    boolean isTransfer,
    int bytesMax,
    boolean extended) {
  /** The maximum query size. A name has at most 255 bytes, and a query holds little else. */
  static final int BYTES_MAX = 4096;

  /** The largest size that avoids IP fragmentation on all common paths. */
  static final int EXTENDED_BYTES = 1232;

  private static final int PLAIN_BYTES = 512;

  sealed interface ParseResult {
    record Asked(DnsQuery query) implements ParseResult {}

    record Refused(byte[] reply) implements ParseResult {}

    /** Input that is not a DNS query. It gets no reply, which prevents reflection loops. */
    record Nothing() implements ParseResult {}
  }

  static ParseResult read(byte[] bytes) {
    if (bytes.length < DnsWire.HEADER_BYTES || bytes.length > BYTES_MAX) {
      return new ParseResult.Nothing();
    }
    ByteBuffer message = ByteBuffer.wrap(bytes).position(Short.BYTES); // after the ID
    int flags = DnsWire.field(message);
    if ((flags & DnsWire.FLAG_RESPONSE) != 0) {
      return new ParseResult.Nothing();
    }
    if ((flags & DnsWire.OPCODE_BITS) != 0) {
      return new ParseResult.Refused(DnsResponseEncoder.headerOnly(bytes, DnsWire.NOTIMP));
    }
    try {
      return new ParseResult.Asked(readSections(bytes, message));
    } catch (BufferUnderflowException | IllegalArgumentException malformed) {
      return new ParseResult.Refused(DnsResponseEncoder.headerOnly(bytes, DnsWire.FORMERR));
    }
  }

  private static DnsQuery readSections(byte[] bytes, ByteBuffer message) {
    if (DnsWire.field(message) != 1) {
      throw new IllegalArgumentException("a DNS query must have one question");
    }
    int beforeAdditional = DnsWire.field(message) + DnsWire.field(message);
    int records = beforeAdditional + DnsWire.field(message);
    String name = readName(message);
    int type = DnsWire.field(message);
    Question question = new Question(name, kind(type, DnsWire.field(message)));
    int questionEnd = message.position();
    int bytesMax = PLAIN_BYTES;
    boolean extended = false;
    for (int i = 0; i < records; i++) {
      skipName(message);
      boolean options = DnsWire.field(message) == DnsWire.TYPE_OPT && i >= beforeAdditional;
      int payloadBytes = DnsWire.field(message); // in other records, the class
      skip(message, Integer.BYTES); // the TTL
      skip(message, DnsWire.field(message));
      if (options && !extended) {
        extended = true;
        bytesMax = Math.clamp(payloadBytes, PLAIN_BYTES, EXTENDED_BYTES);
      }
    }
    boolean transfer = type == DnsWire.TYPE_AXFR || type == DnsWire.TYPE_IXFR;
    return new DnsQuery(bytes, questionEnd, question, transfer, bytesMax, extended);
  }

  /**
   * Reads the question's name, which cannot be compressed because no name precedes it. Unprintable
   * bytes and dots in a label become {@code \DDD}, so that different names stay different.
   */
  private static String readName(ByteBuffer message) {
    StringJoiner name = new StringJoiner(".").setEmptyValue(".");
    int end = message.position() + DnsWire.NAME_BYTES_MAX;
    for (int length = message.get(); length != 0; length = message.get()) {
      if (length < 0 || length > DnsWire.LABEL_BYTES_MAX || message.position() + length >= end) {
        throw new IllegalArgumentException("invalid DNS name");
      }
      StringBuilder label = new StringBuilder();
      for (int i = 0; i < length; i++) {
        int letter = Byte.toUnsignedInt(message.get());
        if (letter > ' ' && letter <= '~' && letter != '.' && letter != '\\') {
          label.append((char) letter);
        } else {
          label.append(String.format(Locale.ROOT, "\\%03d", letter));
        }
      }
      name.add(label);
    }
    return name.toString();
  }

  private static void skipName(ByteBuffer message) {
    int length = message.get();
    for (; length > 0; length = message.get()) {
      skip(message, length);
    }
    if (length < 0) {
      skip(message, 1); // the rest of a compression offset
    }
  }

  private static void skip(ByteBuffer message, int bytes) {
    message.position(message.position() + bytes);
  }

  private static Kind kind(int type, int dnsClass) {
    if (dnsClass != DnsWire.CLASS_IN && dnsClass != DnsWire.CLASS_ANY) {
      return Kind.OTHER;
    }
    return switch (type) {
      case DnsWire.TYPE_A -> Kind.ADDRESS;
      case DnsWire.TYPE_PTR -> Kind.POINTER;
      case DnsWire.TYPE_AAAA, DnsWire.TYPE_MX -> Kind.EMPTY;
      default -> Kind.OTHER;
    };
  }
}
