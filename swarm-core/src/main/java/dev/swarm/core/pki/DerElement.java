package dev.swarm.core.pki;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One ASN.1 value, as {@link Der} encodes it. Reads those parts of keys and certificates for which
 * the JDK has no public methods.
 */
record DerElement(int tag, byte[] content) {
  private static final int LENGTH_BYTES_MAX = 3;

  /** Reads the first value of {@code der}. */
  static DerElement parse(byte[] der) throws CredentialException {
    return read(ByteBuffer.wrap(der));
  }

  /** Returns the elements of this sequence or set. */
  List<DerElement> children() throws CredentialException {
    List<DerElement> children = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(content);
    while (in.hasRemaining()) {
      children.add(read(in));
    }
    return children;
  }

  DerElement child(int index) throws CredentialException {
    List<DerElement> children = children();
    if (index >= children.size()) {
      throw malformed();
    }
    return children.get(index);
  }

  boolean hasEncoding(byte[] der) {
    return Arrays.equals(Der.value(tag, content), der);
  }

  /** Returns the text of a string value. */
  String text() throws CredentialException {
    return switch (tag) {
      case Der.UTF8_STRING -> new String(content, UTF_8);
      case Der.PRINTABLE_STRING, Der.IA5_STRING, Der.TELETEX_STRING ->
          new String(content, ISO_8859_1);
      case Der.BMP_STRING -> new String(content, UTF_16BE);
      default -> throw malformed();
    };
  }

  private static DerElement read(ByteBuffer in) throws CredentialException {
    int tag = readByte(in);
    int length = readLength(in);
    if (length > in.remaining()) {
      throw malformed();
    }
    byte[] content = new byte[length];
    in.get(content);
    return new DerElement(tag, content);
  }

  private static int readLength(ByteBuffer in) throws CredentialException {
    int first = readByte(in);
    if (first < Der.LONG_LENGTH) {
      return first;
    }
    int bytes = first - Der.LONG_LENGTH;
    if (bytes == 0 || bytes > LENGTH_BYTES_MAX) {
      throw malformed();
    }
    int length = 0;
    for (int i = 0; i < bytes; i++) {
      length = (length << Byte.SIZE) | readByte(in);
    }
    return length;
  }

  private static int readByte(ByteBuffer in) throws CredentialException {
    if (!in.hasRemaining()) {
      throw malformed();
    }
    return Byte.toUnsignedInt(in.get());
  }

  private static CredentialException malformed() {
    return new CredentialException("a key or certificate has a malformed ASN.1 value");
  }
}
