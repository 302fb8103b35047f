package dev.swarm.worker.network.names;

import dev.swarm.core.names.Answer;
import dev.swarm.core.network.Ipv4;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.TextParseException;

/** Encodes DNS responses. */
final class DnsResponseEncoder {
  private static final int PAYLOAD = 1232;
  // A pointer to the name, type, class, time to live, length and address.
  private static final int ADDRESS_BYTES = 16;

  private DnsResponseEncoder() {}

  /** Omits addresses that do not fit in {@code bytesMax}, and then sets the truncation flag. */
  static byte[] of(DnsQuery dnsQuery, Answer answer, int bytesMax) {
    Message reply = empty(dnsQuery.header(), Optional.of(dnsQuery.asked()));
    if (dnsQuery.extended()) {
      reply.addRecord(new OPTRecord(PAYLOAD, 0, 0), Section.ADDITIONAL);
    }
    switch (answer) {
      case Answer.Addresses(List<Ipv4> addresses) -> add(reply, dnsQuery, addresses, bytesMax);
      case Answer.Pointer(String name) -> add(reply, dnsQuery, name);
      case Answer.NoRecords _ -> {}
      case Answer.Stranger _, Answer.Elsewhere _ -> reply.getHeader().setRcode(Rcode.REFUSED);
    }
    return reply.toWire();
  }

  static byte[] failure(Header query, Optional<Record> asked, int code) {
    Message reply = empty(query, asked);
    reply.getHeader().setRcode(code);
    return reply.toWire();
  }

  private static Message empty(Header query, Optional<Record> asked) {
    Message reply = new Message(query.getID());
    Header header = reply.getHeader();
    header.setFlag(Flags.QR);
    header.setFlag(Flags.RA);
    header.setOpcode(query.getOpcode());
    if (query.getFlag(Flags.RD)) {
      header.setFlag(Flags.RD);
    }
    asked.ifPresent(record -> reply.addRecord(record, Section.QUESTION));
    return reply;
  }

  private static void add(Message reply, DnsQuery dnsQuery, List<Ipv4> addresses, int bytesMax) {
    int fitting = (bytesMax - reply.toWire().length) / ADDRESS_BYTES;
    if (addresses.size() > fitting) {
      reply.getHeader().setFlag(Flags.TC);
    }
    for (Ipv4 address : addresses.subList(0, Math.min(fitting, addresses.size()))) {
      byte[] bytes = ByteBuffer.allocate(Integer.BYTES).putInt(address.bits()).array();
      reply.addRecord(
          new ARecord(dnsQuery.asked().getName(), DClass.IN, seconds(), bytes), Section.ANSWER);
    }
  }

  private static void add(Message reply, DnsQuery dnsQuery, String name) {
    try {
      Name target = Name.fromString(name, Name.root);
      reply.addRecord(
          new PTRRecord(dnsQuery.asked().getName(), DClass.IN, seconds(), target), Section.ANSWER);
    } catch (TextParseException e) {
      // The name is not valid in DNS, so the address has no PTR record.
      reply.getHeader().setRcode(Rcode.NXDOMAIN);
    }
  }

  private static long seconds() {
    return Answer.TIME_TO_LIVE.toSeconds();
  }
}
