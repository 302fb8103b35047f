package dev.swarm.worker.network;

import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Builds a datagram of netlink messages; see netlink(7). Throws {@link BufferOverflowException} if
 * the messages exceed its capacity.
 */
final class NetlinkRequest {
  static final int NLM_F_CREATE = 0x400;
  static final int NLA_F_NESTED = 0x8000;
  private static final int NLM_F_REQUEST = 0x1;
  private static final int NLM_F_ACK = 0x4;
  private static final int FLAGS_OFFSET = 6;

  private final ByteBuffer buffer;
  private int messageStart;

  NetlinkRequest(int capacity) {
    buffer = ByteBuffer.allocate(capacity).order(ByteOrder.nativeOrder());
  }

  /** Begins a message with struct nlmsghdr. */
  void message(int type, int flags) {
    endMessage();
    messageStart = buffer.position();
    buffer.putInt(0).putShort((short) type).putShort((short) (flags | NLM_F_REQUEST)).putLong(0);
  }

  /** Begins a message with struct nlmsghdr and struct nfgenmsg. */
  void netfilterMessage(int type, int flags, int family, int resource) {
    message(type, flags);
    buffer.put(new byte[] {(byte) family, 0, 0, (byte) resource});
  }

  /** Asks the kernel to answer the current message even if it succeeds. */
  void acknowledge() {
    int at = messageStart + FLAGS_OFFSET;
    buffer.putShort(at, (short) (buffer.getShort(at) | NLM_F_ACK));
  }

  /** Returns the buffer, to append a struct in the host's byte order. */
  ByteBuffer struct() {
    return buffer;
  }

  void text(int type, String value) {
    attribute(type, (value + '\0').getBytes(StandardCharsets.US_ASCII));
  }

  void number(int type, int value) {
    attribute(type, () -> buffer.putInt(value));
  }

  void bigEndian(int type, int value) {
    attribute(type, ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
  }

  void nested(int type, Runnable content) {
    attribute(type | NLA_F_NESTED, content);
  }

  void attribute(int type, byte... value) {
    attribute(type, () -> buffer.put(value));
  }

  void attribute(int type, Runnable content) {
    int start = begin(type);
    content.run();
    end(start);
  }

  int begin(int type) {
    return buffer.putShort((short) 0).putShort((short) type).position() - Integer.BYTES;
  }

  /** Sets an attribute's length, and pads it to four bytes. */
  void end(int start) {
    buffer
        .putShort(start, (short) (buffer.position() - start))
        .put(new byte[-buffer.position() & 3]);
  }

  /** Returns the datagram, and begins a new one. */
  byte[] take() {
    endMessage();
    byte[] datagram = Arrays.copyOf(buffer.array(), buffer.position());
    buffer.clear();
    messageStart = 0;
    return datagram;
  }

  private void endMessage() {
    buffer.putInt(messageStart, buffer.position() - messageStart);
  }
}
