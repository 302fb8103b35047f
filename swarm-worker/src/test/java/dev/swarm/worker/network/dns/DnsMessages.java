package dev.swarm.worker.network.dns;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.IOException;
import java.net.InetAddress;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

final class DnsMessages {
  private DnsMessages() {}

  static byte[] query(String name, int type) {
    return message(name, type).toWire();
  }

  static byte[] extended(String name, int type, int bytes) {
    Message message = message(name, type);
    message.addRecord(new OPTRecord(bytes, 0, 0), Section.ADDITIONAL);
    return message.toWire();
  }

  private static Message message(String name, int type) {
    try {
      return Message.newQuery(Record.newRecord(Name.fromString(name, Name.root), type, DClass.IN));
    } catch (IOException e) {
      throw new IllegalArgumentException(name, e);
    }
  }

  static DnsQuery read(byte[] bytes) {
    return assertInstanceOf(DnsQuery.ParseResult.Asked.class, DnsQuery.read(bytes)).query();
  }

  static Message parse(byte[] bytes) {
    try {
      return new Message(bytes);
    } catch (IOException e) {
      throw new AssertionError("not a message", e);
    }
  }

  static byte[] answer(byte[] query, String address) {
    try {
      Message asked = new Message(query);
      Record question = asked.getQuestion();
      Message answer = new Message(asked.getHeader().getID());
      answer.getHeader().setFlag(Flags.QR);
      answer.addRecord(question, Section.QUESTION);
      answer.addRecord(
          new ARecord(question.getName(), DClass.IN, 77, InetAddress.ofLiteral(address)),
          Section.ANSWER);
      return answer.toWire();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
