package dev.swarm.core.pki;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;

/** Parses and encodes PEM certificates, CSRs and keys. Headers inside a block are skipped. */
final class PemCodec {
  static final String CERTIFICATE = "CERTIFICATE";
  static final String CERTIFICATE_REQUEST = "CERTIFICATE REQUEST";
  static final String PRIVATE_KEY = "PRIVATE KEY";
  static final String ENCRYPTED_KEY = "ENCRYPTED PRIVATE KEY";

  private static final int BLOCKS_MAX = 64;
  private static final String DASHES = "-----";
  private static final String BEGIN = DASHES + "BEGIN ";
  private static final String END = DASHES + "END ";

  private PemCodec() {}

  record Block(String type, byte[] der) {}

  /**
   * Returns the PEM blocks of {@code text}, at most {@value #BLOCKS_MAX}. Other text is ignored.
   */
  static List<Block> parse(byte[] text, int bytesMax, String what) throws CredentialException {
    if (text.length > bytesMax) {
      throw new CredentialException(what + " is larger than " + bytesMax + " bytes");
    }
    List<Block> blocks = new ArrayList<>();
    // ISO 8859-1 maps every byte, so that garbage is refused by the parser and not by the charset.
    Iterator<String> lines = new String(text, ISO_8859_1).lines().iterator();
    while (lines.hasNext()) {
      String line = lines.next().strip();
      if (!line.startsWith(BEGIN) || !line.endsWith(DASHES)) {
        continue;
      }
      if (blocks.size() == BLOCKS_MAX) {
        throw new CredentialException(what + " has more than " + BLOCKS_MAX + " PEM blocks");
      }
      String type = line.substring(BEGIN.length(), line.length() - DASHES.length());
      blocks.add(new Block(type, readBody(lines, type, what)));
    }
    if (blocks.isEmpty()) {
      throw new CredentialException(what + " has no PEM block");
    }
    return List.copyOf(blocks);
  }

  private static byte[] readBody(Iterator<String> lines, String type, String what)
      throws CredentialException {
    StringBuilder body = new StringBuilder();
    while (lines.hasNext()) {
      String line = lines.next().strip();
      if (line.startsWith(END + type + DASHES)) {
        return decode(body.toString(), what);
      }
      boolean isHeader = line.contains(":");
      if (!isHeader) {
        body.append(line);
      }
    }
    throw new CredentialException(what + " is not well-formed PEM");
  }

  private static byte[] decode(String base64, String what) throws CredentialException {
    try {
      return Base64.getDecoder().decode(base64.replace(" ", "").replace("\t", ""));
    } catch (IllegalArgumentException e) {
      throw new CredentialException(what + " is not well-formed PEM", e);
    }
  }

  /**
   * Returns the certificates of a bundle or chain in order. Requires at least one, and no other
   * block types.
   */
  static List<X509Certificate> certificates(byte[] text, int bytesMax, String what)
      throws CredentialException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Block block : parse(text, bytesMax, what)) {
      if (!block.type().equals(CERTIFICATE)) {
        throw new CredentialException(what + " contains a PEM block that is not a certificate");
      }
      certificates.add(certificate(block.der(), what));
    }
    return List.copyOf(certificates);
  }

  static X509Certificate certificate(byte[] der, String what) throws CredentialException {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(der));
    } catch (CertificateException e) {
      throw new CredentialException(what + " contains a malformed certificate", e);
    }
  }

  static byte[] encode(String type, byte[] der) {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return (BEGIN + type + DASHES + "\n" + body + "\n" + END + type + DASHES + "\n")
        .getBytes(US_ASCII);
  }
}
