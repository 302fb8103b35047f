package dev.swarm.worker.network.dns;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.network.dns.Answer;
import dev.swarm.core.network.dns.Question;
import dev.swarm.core.network.dns.Question.Kind;
import dev.swarm.core.network.view.Ipv4;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Compares the reading of queries and the encoding of responses with dnsjava's. */
class DnsEncodingTest {
  private static final String LABEL = "a".repeat(63);
  private static final String LONGEST = String.join(".", LABEL, LABEL, LABEL, "a".repeat(61));
  private static final String ONE_QUESTION = "000701000001000000000000";

  @Test
  void addressResponseHasTheSameBytes() throws IOException {
    byte[] query = DnsMessages.extended("Tasks.WEB", Type.A, 4096);
    Message expected = new Message(query);
    expected.getHeader().setFlag(Flags.QR);
    expected.getHeader().setFlag(Flags.RA);
    expected.removeAllRecords(Section.ADDITIONAL);
    expected.addRecord(new OPTRecord(1232, 0, 0), Section.ADDITIONAL);
    List<String> addresses = List.of("10.0.1.5", "192.168.200.255");
    for (String address : addresses) {
      Name name = expected.getQuestion().getName();
      expected.addRecord(
          new ARecord(name, DClass.IN, 1, InetAddress.ofLiteral(address)), Section.ANSWER);
    }

    Answer answer = new Answer.Addresses(addresses.stream().map(Ipv4::of).toList());

    assertArrayEquals(
        expected.toWire(), DnsResponseEncoder.of(DnsMessages.read(query), answer, 1232));
  }

  @Test
  void truncatedResponseIsFullAndKeepsItsOptRecord() {
    DnsQuery query = DnsMessages.read(DnsMessages.extended("tasks.web", Type.A, 600));
    Answer many = new Answer.Addresses(Collections.nCopies(100, Ipv4.of("10.0.1.5")));

    Message reply = DnsMessages.parse(DnsResponseEncoder.of(query, many, query.bytesMax()));

    assertEquals(35, reply.getSection(Section.ANSWER).size());
    assertTrue(reply.getHeader().getFlag(Flags.TC));
    assertEquals(1232, reply.getOPT().getPayloadSize());
  }

  @Test
  void pointerIsAnsweredOnlyIfItsNameIsValid() {
    for (String name : List.of("web.1.net_1", LONGEST)) {
      assertEquals(name + ".", pointer(name).getSection(Section.ANSWER).get(0).rdataToString());
    }
    for (String name : List.of("", "web..net", LABEL + "a.net", LONGEST + "a")) {
      assertEquals(Rcode.NXDOMAIN, pointer(name).getRcode(), name);
    }
  }

  @Test
  void questionKeepsLabelsApart() {
    assertEquals(new Question("tasks.web", Kind.EMPTY), question("Tasks.Web", Type.AAAA));
    assertEquals(new Question(LONGEST, Kind.OTHER), question(LONGEST, Type.TXT));
    assertEquals("tasks\\046web", question("tasks\\.web", Type.A).name());
    assertEquals("\\200\\092", question("\\200\\\\", Type.A).name());
  }

  @Test
  void optRecordIsFoundAfterARecordWithACompressedName() {
    Message query = DnsMessages.parse(DnsMessages.query("web", Type.A));
    query.addRecord(
        new ARecord(query.getQuestion().getName(), DClass.IN, 1, InetAddress.ofLiteral("10.0.1.5")),
        Section.ADDITIONAL);
    query.addRecord(new OPTRecord(900, 0, 0), Section.ADDITIONAL);

    assertEquals(900, DnsMessages.read(query.toWire()).bytesMax());
  }

  @Test
  void malformedQueryGetsAFormatError() {
    byte[] whole = DnsMessages.extended("web", Type.A, 900);
    for (int length = 12; length < whole.length; length++) {
      assertFormatError(Arrays.copyOf(whole, length));
    }
    String label = "3f" + "61".repeat(63);
    String tooLong = label.repeat(3) + "3e" + "61".repeat(62) + "00";
    for (String name : List.of("c00c", "40" + "61".repeat(64) + "00", tooLong)) {
      assertFormatError(HexFormat.of().parseHex(ONE_QUESTION + name + "00010001"));
    }
  }

  private static void assertFormatError(byte[] query) {
    byte[] reply =
        assertInstanceOf(DnsQuery.ParseResult.Refused.class, DnsQuery.read(query)).reply();
    assertEquals(Rcode.FORMERR, DnsMessages.parse(reply).getRcode());
  }

  private static Question question(String name, int type) {
    return DnsMessages.read(DnsMessages.query(name, type)).question();
  }

  private static Message pointer(String name) {
    DnsQuery query = DnsMessages.read(DnsMessages.query("5.1.0.10.in-addr.arpa", Type.PTR));
    return DnsMessages.parse(DnsResponseEncoder.of(query, new Answer.Pointer(name), 512));
  }
}
