package dev.swarm.host.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.swarm.core.net.HostPort;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A user's credential file: the lines {@code user: NAME}, {@code engine-api: HOST:PORT} and {@code
 * grpc: HOST:PORT}, then the key and two certificates in PEM. Other lines are ignored, so that
 * later versions can add some. Uses only the JDK.
 *
 * @param engineApi the managers' HTTPS addresses
 * @param grpc the managers' gRPC addresses
 * @param authority the certificate of the users' CA, which also signs the managers' server
 *     certificates
 */
public record UserCredential(
    String user,
    List<HostPort> engineApi,
    List<HostPort> grpc,
    PrivateKey key,
    X509Certificate certificate,
    X509Certificate authority) {
  private static final int BYTES_MAX = 64 * 1024;
  private static final String KEY = "PRIVATE KEY";
  private static final String CERTIFICATE = "CERTIFICATE";
  private static final String USER = "user: ";
  private static final String ENGINE_API = "engine-api: ";
  private static final String GRPC = "grpc: ";
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z ]+)-----([^-]*)-----END \\1-----");

  public UserCredential {
    engineApi = List.copyOf(engineApi);
    grpc = List.copyOf(grpc);
  }

  /**
   * Reads a credential file.
   *
   * @throws IOException if the file is unreadable, or with a user-facing message if it is malformed
   */
  public static UserCredential read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return parse(new String(in.readNBytes(BYTES_MAX + 1), ISO_8859_1));
    } catch (IllegalArgumentException e) {
      throw new IOException("cannot use " + file + ": " + e.getMessage(), e);
    }
  }

  /**
   * Parses the text of a credential file.
   *
   * @throws IllegalArgumentException with a user-facing message that never quotes the key
   */
  public static UserCredential parse(String text) {
    if (text.length() > BYTES_MAX) {
      throw malformed("it is larger than " + BYTES_MAX + " bytes");
    }
    List<String> users = values(text, USER);
    if (users.size() != 1) {
      throw malformed("it must have one line 'user: NAME'");
    }
    List<MatchResult> blocks = BLOCK.matcher(text).results().toList();
    if (!blocks.stream()
        .map(block -> block.group(1))
        .toList()
        .equals(List.of(KEY, CERTIFICATE, CERTIFICATE))) {
      throw malformed("it must contain a private key and two certificates, in this order");
    }
    List<HostPort> engineApi = addresses(text, ENGINE_API);
    List<HostPort> grpc = addresses(text, GRPC);
    try {
      X509Certificate certificate = certificate(blocks.get(1));
      X509Certificate authority = certificate(blocks.get(2));
      certificate.verify(authority.getPublicKey());
      PrivateKey key =
          KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(der(blocks.getFirst())));
      return new UserCredential(users.getFirst(), engineApi, grpc, key, certificate, authority);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw malformed("its key or a certificate is damaged");
    }
  }

  /** Returns the file's text, which contains the private key. */
  public String format() {
    StringBuilder text = new StringBuilder(USER + user + "\n");
    engineApi.forEach(address -> text.append(ENGINE_API).append(address).append('\n'));
    grpc.forEach(address -> text.append(GRPC).append(address).append('\n'));
    return text + keyPem() + certificatePem() + authorityPem();
  }

  /** Returns the content of the Docker CLI's {@code key.pem}. */
  public String keyPem() {
    return pem(KEY, key.getEncoded());
  }

  /** Returns the content of the Docker CLI's {@code cert.pem}. */
  public String certificatePem() {
    return pem(certificate);
  }

  /** Returns the content of the Docker CLI's {@code ca.pem}. */
  public String authorityPem() {
    return pem(authority);
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return "UserCredential[" + user + "]";
  }

  private static List<String> values(String text, String prefix) {
    return text.lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()).strip())
        .toList();
  }

  private static List<HostPort> addresses(String text, String prefix) {
    try {
      return values(text, prefix).stream().map(HostPort::exact).toList();
    } catch (IllegalArgumentException e) {
      throw malformed("a line must have the form '" + prefix + "HOST:PORT'");
    }
  }

  private static X509Certificate certificate(MatchResult block) throws GeneralSecurityException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(der(block)));
  }

  private static byte[] der(MatchResult block) {
    return Base64.getMimeDecoder().decode(block.group(2));
  }

  private static String pem(X509Certificate certificate) {
    try {
      return pem(CERTIFICATE, certificate.getEncoded());
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("cannot encode a certificate that was parsed", e);
    }
  }

  private static String pem(String type, byte[] der) {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + type + "-----\n" + body + "\n-----END " + type + "-----\n";
  }

  private static IllegalArgumentException malformed(String why) {
    return new IllegalArgumentException(
        "this is not a credential file from 'swarm user create': " + why);
  }
}
