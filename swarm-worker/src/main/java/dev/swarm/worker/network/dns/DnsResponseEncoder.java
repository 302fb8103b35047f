package dev.swarm.worker.network.dns;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.swarm.core.network.dns.Answer;
import dev.swarm.core.network.view.Ipv4;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Encodes DNS responses. */
@SuppressWarnings("ByteBufferBackingArray") // every buffer is allocated here, at its final size
final class DnsResponseEncoder {
  // A pointer to the name, type, class, time to live and length.
  private static final int RECORD_BYTES = 12;

  private DnsResponseEncoder() {}

  /** Omits records that do not fit in {@code bytesMax}, and then sets the truncation flag. */
  static byte[] of(DnsQuery query, Answer answer, int bytesMax) {
    return switch (answer) {
      case Answer.Addresses(List<Ipv4> addresses) ->
          records(
              query,
              DnsWire.TYPE_A,
              addresses.stream().map(DnsResponseEncoder::address).toList(),
              bytesMax);
      case Answer.Pointer(String name) ->
          name(name)
              .map(target -> records(query, DnsWire.TYPE_PTR, List.of(target), bytesMax))
              // The name is not valid in DNS, so the address has no PTR record.
              .orElseGet(() -> withoutRecords(query, DnsWire.NXDOMAIN));
      case Answer.NoRecords noRecords -> withoutRecords(query, DnsWire.NOERROR);
      case Answer.Stranger stranger -> withoutRecords(query, DnsWire.REFUSED);
      case Answer.Elsewhere elsewhere -> withoutRecords(query, DnsWire.REFUSED);
    };
  }

  static byte[] failure(DnsQuery query, int code) {
    return begin(query, code, 0, 0, false).array();
  }

  /** Returns the error response to a message whose question was not parsed. */
  static byte[] headerOnly(byte[] query, int code) {
    return header(query, code, DnsWire.HEADER_BYTES).array();
  }

  private static byte[] withoutRecords(DnsQuery query, int code) {
    return end(query, begin(query, code, 0, 0, query.extended()));
  }

  /** The values must not be empty, and must have one size. */
  private static byte[] records(DnsQuery query, int type, List<byte[]> values, int bytesMax) {
    int room = bytesMax - query.questionEnd() - (query.extended() ? DnsWire.OPT_BYTES : 0);
    int each = RECORD_BYTES + values.getFirst().length;
    int count = Math.min(values.size(), room / each);
    int flags = count < values.size() ? DnsWire.FLAG_TRUNCATED : 0;
    ByteBuffer reply = begin(query, flags, count, count * each, query.extended());
    for (byte[] value : values.subList(0, count)) {
      DnsWire.putFields(reply, DnsWire.COMPRESSED | DnsWire.HEADER_BYTES, type, DnsWire.CLASS_IN);
      reply.putInt((int) Answer.TIME_TO_LIVE.toSeconds()).putShort((short) value.length).put(value);
    }
    return end(query, reply);
  }

  /** Allocates the response, and writes its header and the question as it was received. */
  private static ByteBuffer begin(
      DnsQuery query, int flags, int answers, int answerBytes, boolean extended) {
    int size = query.questionEnd() + answerBytes + (extended ? DnsWire.OPT_BYTES : 0);
    ByteBuffer reply = header(query.bytes(), flags, size);
    DnsWire.putFields(reply, 1, answers, 0, extended ? 1 : 0);
    return reply.put(
        query.bytes(), DnsWire.HEADER_BYTES, query.questionEnd() - DnsWire.HEADER_BYTES);
  }

  private static byte[] end(DnsQuery query, ByteBuffer reply) {
    if (query.extended()) {
      DnsWire.putOpt(reply, DnsQuery.EXTENDED_BYTES, 0);
    }
    return reply.array();
  }

  private static ByteBuffer header(byte[] query, int flags, int size) {
    ByteBuffer asked = ByteBuffer.wrap(query);
    int id = DnsWire.field(asked);
    int echoed = DnsWire.field(asked) & (DnsWire.OPCODE_BITS | DnsWire.FLAG_RECURSION_DESIRED);
    ByteBuffer reply = ByteBuffer.allocate(size);
    DnsWire.putFields(
        reply, id, echoed | flags | DnsWire.FLAG_RESPONSE | DnsWire.FLAG_RECURSION_AVAILABLE);
    return reply;
  }

  private static byte[] address(Ipv4 address) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(address.bits()).array();
  }

  /** Returns nothing if a label is empty or too long, or the name is too long. */
  private static Optional<byte[]> name(String name) {
    ByteArrayOutputStream encoded = new ByteArrayOutputStream();
    for (String label : name.replaceFirst("[.]$", "").split("[.]", -1)) {
      byte[] bytes = label.getBytes(UTF_8);
      if (bytes.length == 0 || bytes.length > DnsWire.LABEL_BYTES_MAX) {
        return Optional.empty();
      }
      encoded.write(bytes.length);
      encoded.writeBytes(bytes);
    }
    encoded.write(0);
    return Optional.of(encoded.toByteArray()).filter(all -> all.length <= DnsWire.NAME_BYTES_MAX);
  }
}
