package dev.swarm.worker.network.dns;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Reads and writes length-prefixed DNS messages on TCP. */
final class DnsTcpFraming {
  private DnsTcpFraming() {}

  static byte[] framed(byte[] message) {
    return ByteBuffer.allocate(Short.BYTES + message.length)
        .putShort((short) message.length)
        .put(message)
        .array();
  }

  static byte[] read(InputStream stream, int bytesMax) throws IOException {
    DataInputStream data = new DataInputStream(stream);
    int length = data.readUnsignedShort();
    if (length > bytesMax) {
      throw new IOException("DNS message too large: " + length + " bytes");
    }
    byte[] message = new byte[length];
    data.readFully(message);
    return message;
  }
}
