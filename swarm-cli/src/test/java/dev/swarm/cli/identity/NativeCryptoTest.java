package dev.swarm.cli.identity;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.pki.NativeCrypto;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that nodes with and without the native crypto provider accept each other's data. */
@EnabledOnOs(
    value = OS.LINUX,
    architectures = {"amd64", "aarch64"})
class NativeCryptoTest {
  private static final CryptoOperations NATIVE = new CryptoOperations.Node();
  private static final CryptoOperations JDK = withoutNativeProvider();

  /** A CSR and a root CA with keys on secp256k1, which only the native provider can verify. */
  private static final String KOBLITZ_REQUEST =
      """
      -----BEGIN CERTIFICATE REQUEST-----
      MIHHMG4CAQAwDzENMAsGA1UEAwwEbm9kZTBWMBAGByqGSM49AgEGBSuBBAAKA0IA
      BPC3J35F52Px8VdBnIxtBw9nzE7ToThtkBoP97ocW0e2Vap4O5tAUcYK7yJRtFOd
      I+owN9F4YnHKJQfRXpGoxGKgADAKBggqhkjOPQQDAgNJADBGAiEA+Z816Ck56XYO
      K8ufsYj125gcmOVgWgShaStWRT7EwbQCIQDkM06Etgr1ylv5YEyVS0uKEcLIuV0f
      RX5rpCjOW1FKWw==
      -----END CERTIFICATE REQUEST-----
      """;

  private static final String KOBLITZ_ROOT =
      """
      -----BEGIN CERTIFICATE-----
      MIIBdzCCAR6gAwIBAgIUXhz2iYvixBkfk4WGQxISQ9amxbswCgYIKoZIzj0EAwIw
      EzERMA8GA1UEAwwIc3dhcm0tY2EwHhcNMjYxMjI2MDUwMDE4WhcNNDYwMjI0MDUw
      MDE4WjATMREwDwYDVQQDDAhzd2FybS1jYTBWMBAGByqGSM49AgEGBSuBBAAKA0IA
      BPC3J35F52Px8VdBnIxtBw9nzE7ToThtkBoP97ocW0e2Vap4O5tAUcYK7yJRtFOd
      I+owN9F4YnHKJQfRXpGoxGKjUzBRMB0GA1UdDgQWBBTdC2zIqKu2aiNJcFMCHY7G
      9gqm8DAfBgNVHSMEGDAWgBTdC2zIqKu2aiNJcFMCHY7G9gqm8DAPBgNVHRMBAf8E
      BTADAQH/MAoGCCqGSM49BAMCA0cAMEQCIDq1+yD3x4pTOTKV+3dRHbh8q1LarwLs
      45YAAjZM50HmAiBUO4cRmjfEXo0BFgB+rWrBTEM5AclqJsWzgBmK8SawWw==
      -----END CERTIFICATE-----
      """;

  private static final Optional<Provider> REGISTERED =
      Optional.ofNullable(Security.getProvider("AmazonCorrettoCryptoProvider"));

  /** The default suite registers the native provider, which the JDK's side must not find. */
  @BeforeAll
  static void unregisterNativeProvider() {
    REGISTERED.map(Provider::getName).ifPresent(Security::removeProvider);
  }

  @AfterAll
  static void registerNativeProviderAgain() {
    REGISTERED.ifPresent(provider -> Security.insertProviderAt(provider, 1));
  }

  /** Loads a second copy of this project's classes that cannot see the native provider. */
  private static final class WithoutProvider extends ClassLoader {
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.startsWith("com.amazon.")) {
        throw new ClassNotFoundException(name);
      }
      if (!name.startsWith("dev.swarm.") || name.equals(CryptoOperations.class.getName())) {
        return Class.forName(name);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? define(name) : loaded;
    }

    private Class<?> define(String name) {
      String file = "/" + name.replace('.', '/') + ".class";
      try (InputStream in = NativeCrypto.class.getResourceAsStream(file)) {
        byte[] bytes = Objects.requireNonNull(in, file).readAllBytes();
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static CryptoOperations withoutNativeProvider() {
    try {
      return new WithoutProvider()
          .loadClass(CryptoOperations.Node.class.getName())
          .asSubclass(CryptoOperations.class)
          .getConstructor()
          .newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  static Stream<Arguments> directions() {
    return Stream.of(Arguments.of(NATIVE, JDK), Arguments.of(JDK, NATIVE));
  }

  @Test
  void nativeProviderIsUsedOnlyIfItIsOnTheClassPath() {
    assertEquals(
        "AmazonCorrettoCryptoProvider", NATIVE.provider(), NativeCrypto.failure()::toString);
    assertEquals("JDK", JDK.provider());
  }

  @ParameterizedTest
  @MethodSource("directions")
  void keysAndCertificatesOfOneProviderWorkWithTheOther(
      CryptoOperations one, CryptoOperations other) throws Exception {
    List<byte[]> root = one.createRoot();
    List<byte[]> request = one.createRequest();

    byte[] certificate = other.issue(root, request.getFirst());

    one.connect(root.getFirst(), certificate, request.getLast());
    other.connect(root.getFirst(), certificate, request.getLast());
  }

  @ParameterizedTest
  @MethodSource("directions")
  void ciphertextOfOneProviderDecryptsWithTheOtherUnlessModified(
      CryptoOperations one, CryptoOperations other) throws IOException {
    Random random = new Random(1);
    byte[] key = new byte[32];
    random.nextBytes(key);
    for (int size : new int[] {0, 1, 15, 16, 17, 4096, 1_000_003}) {
      byte[] plain = new byte[size];
      random.nextBytes(plain);
      byte[] encrypted = one.encrypt(key, plain);

      assertArrayEquals(plain, other.decrypt(key, encrypted));

      encrypted[encrypted.length - 1 - size / 2] ^= 1;
      assertFails("corrupt", () -> other.decrypt(key, encrypted));
    }
  }

  @Test
  void curveThatOnlyTheNativeProviderSupportsIsRejectedByBoth() {
    byte[] request = KOBLITZ_REQUEST.getBytes(StandardCharsets.US_ASCII);
    byte[] root = KOBLITZ_ROOT.getBytes(StandardCharsets.US_ASCII);
    for (CryptoOperations node : List.of(NATIVE, JDK)) {
      assertFails("unsupported key type", () -> node.issue(node.createRoot(), request));
      assertFails(
          "unsupported elliptic curve",
          () -> node.issue(List.of(root, node.createRoot().getLast()), request));
    }
  }

  private static void assertFails(String expected, Executable operation) {
    String message = String.valueOf(assertThrows(Exception.class, operation).getMessage());
    assertTrue(message.contains(expected), message);
  }
}
