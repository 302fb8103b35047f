package dev.swarm.core.pki;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigInteger;
import java.time.Instant;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.lifecycle.BeforeContainer;

class JoinTokenProperties {
  private static RootCertificate root = root(1);

  private static RootCertificate root(long seed) {
    return CertificateAuthority.create(
            Instant.parse("2026-01-01T00:00:00Z"), new SeededSecureRandom(seed))
        .root();
  }

  @BeforeContainer
  static void makeRoot() {
    root = root(2);
  }

  @Property
  void formattedTokenParsesToSameToken(@ForAll long seed) throws CredentialException {
    JoinToken token = JoinToken.generate(root, new SeededSecureRandom(seed));
    assertEquals(token, JoinToken.parse(token.format()));
    assertEquals(token, JoinToken.parse("  " + token.format() + "\n"));
    assertEquals(token, JoinToken.parse("\r\n" + token.format() + "\r"));
    assertEquals("SWMTKN-1-".length() + 50 + 1 + 25, token.format().length());
    assertEquals(root.digest(), token.rootDigest());
  }

  @Property
  void alteredOrTruncatedTokenDoesNotMatch(@ForAll long seed, @ForAll @IntRange(max = 84) int at) {
    JoinToken token = JoinToken.generate(root, new SeededSecureRandom(seed));
    StringBuilder changed = new StringBuilder(token.format());
    changed.setCharAt(at, changed.charAt(at) == '0' ? '1' : '0');
    assertTrue(token.matches(token.format()));
    assertFalse(token.matches(changed.toString()));
    assertFalse(token.matches(token.format().substring(0, at)));
    assertFalse(token.matches(""));
  }

  @Property
  void truncatedOrExtendedTokenIsRejected(
      @ForAll long seed, @ForAll @IntRange(max = 84) int length) {
    String text = JoinToken.generate(root, new SeededSecureRandom(seed)).format();
    assertThrows(CredentialException.class, () -> JoinToken.parse(text.substring(0, length)));
    assertThrows(CredentialException.class, () -> JoinToken.parse(text + "0"));
  }

  @Property
  void randomTextIsRejectedWithCredentialException(@ForAll String text) {
    assertThrows(CredentialException.class, () -> JoinToken.parse(text));
  }

  @Property
  void toStringOmitsSecret(@ForAll long seed) {
    JoinToken token = JoinToken.generate(root, new SeededSecureRandom(seed));
    assertFalse(token.toString().contains(token.secret()));
  }

  @Property
  void base36EncodingRoundTrips(@ForAll @Size(32) byte[] bytes) {
    String text = Base36.encode(bytes, 50);
    assertTrue(Base36.isNumber(text, 50));
    assertEquals(new BigInteger(1, bytes), Base36.decode(text));
  }
}
