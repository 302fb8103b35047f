package dev.swarm.core.pki;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.security.PrivateKey;
import java.security.SecureRandom;
import java.util.Base64;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrivateKeysTest {
  private static final String PASSPHRASE = "SWMKEY-1-the right one";

  private final SecureRandom random = new SecureRandom();
  private final PrivateKey key = PrivateKeys.generate(random).getPrivate();
  private final byte[] open = PrivateKeys.encode(key);
  private final byte[] encrypted = PrivateKeys.encode(key, PASSPHRASE, random);

  @Test
  void encryptedKeyDecryptsWithCorrectPassphrase() throws CredentialException {
    assertTrue(
        new String(encrypted, US_ASCII).startsWith("-----BEGIN ENCRYPTED PRIVATE KEY-----\n"));
    assertTrue(PrivateKeys.isEncrypted(encrypted));
    assertEquals(key, PrivateKeys.decode(encrypted, PASSPHRASE));
  }

  @Test
  void unencryptedKeyDecodesWithoutPassphrase() throws CredentialException {
    assertFalse(PrivateKeys.isEncrypted(open));
    assertEquals(key, PrivateKeys.decode(open));
  }

  @Test
  void encryptedPemIsSaltedAndContainsNoPlaintext() {
    String body = new String(encrypted, US_ASCII).replace("\n", "");
    String plain = Base64.getEncoder().encodeToString(key.getEncoded());
    for (int at = 40; at + 20 <= plain.length(); at++) {
      assertFalse(body.contains(plain.substring(at, at + 20)));
    }
    // The salt makes each encryption of the same key different.
    String again = new String(PrivateKeys.encode(key, PASSPHRASE, random), US_ASCII);
    assertNotEquals(new String(encrypted, US_ASCII), again);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x", "SWMKEY-1-the right on", "SWMKEY-1-the right one "})
  void wrongPassphraseIsRejected(String wrong) {
    var refusal =
        assertThrows(CredentialException.class, () -> PrivateKeys.decode(encrypted, wrong));
    assertEquals(
        "cannot decrypt the private key with the given encryption key", refusal.getMessage());
  }

  /** About 1 in 256 wrong passphrases gives valid padding; the key must still fail to parse. */
  @Test
  void hundredsOfWrongPassphrasesAreAllRejected() throws Exception {
    // One PBKDF2 round instead of 10,000 makes no difference to the padding.
    var encryptor =
        new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
            .setProvider(new BouncyCastleProvider())
            .setIterationCount(1)
            .setPassword(PASSPHRASE.toCharArray())
            .build();
    byte[] pem =
        PemCodec.encode(
            PemCodec.ENCRYPTED_KEY, new JcaPKCS8Generator(key, encryptor).generate().getContent());

    assertEquals(key, PrivateKeys.decode(pem, PASSPHRASE));
    for (int i = 0; i < 600; i++) {
      String wrong = "wrong" + i;
      assertThrows(CredentialException.class, () -> PrivateKeys.decode(pem, wrong));
    }
  }

  @Test
  void encryptedKeyIsRejectedWithoutPassphrase() {
    assertThrows(CredentialException.class, () -> PrivateKeys.decode(encrypted));
  }

  /** A caller that passes a passphrase relies on the key being encrypted. */
  @Test
  void unencryptedKeyIsRejectedIfPassphraseIsGiven() {
    assertThrows(CredentialException.class, () -> PrivateKeys.decode(open, PASSPHRASE));
    byte[] both = (new String(encrypted, US_ASCII) + new String(open, US_ASCII)).getBytes(US_ASCII);
    assertThrows(CredentialException.class, () -> PrivateKeys.decode(both, PASSPHRASE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "nonsense",
        "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n"
      })
  void malformedKeyFileIsRejected(String text) {
    byte[] bytes = text.getBytes(US_ASCII);
    assertThrows(CredentialException.class, () -> PrivateKeys.decode(bytes, PASSPHRASE));
    assertThrows(CredentialException.class, () -> PrivateKeys.decode(bytes));
  }
}
