package dev.swarm.core.pki;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.SecureRandom;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8DecryptorProviderBuilder;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.util.io.pem.PemGenerationException;

/** Encrypts PKCS#8 keys with a passphrase. Only a node with autolock loads this class. */
final class KeyEncryption {
  /** The PBKDF2 iteration count. It can be low, as passphrases are 256 random bits. */
  private static final int PASSPHRASE_ROUNDS = 10_000;

  /** Slow to create, and not installed globally. */
  private static final Provider PROVIDER = new BouncyCastleProvider();

  private KeyEncryption() {}

  static byte[] encrypt(PrivateKey key, String passphrase, SecureRandom random) {
    try {
      var encryptor =
          new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
              .setProvider(PROVIDER)
              .setPRF(PKCS8Generator.PRF_HMACSHA256)
              .setIterationCount(PASSPHRASE_ROUNDS)
              .setRandom(random)
              .setPassword(passphrase.toCharArray())
              .build();
      return new JcaPKCS8Generator(key, encryptor).generate().getContent();
    } catch (OperatorCreationException | PemGenerationException e) {
      throw new IllegalStateException("this Java runtime cannot encrypt a key", e);
    }
  }

  static byte[] decrypt(byte[] der, String passphrase) throws GeneralSecurityException {
    try {
      var decryptor =
          new JceOpenSSLPKCS8DecryptorProviderBuilder()
              .setProvider(PROVIDER)
              .build(passphrase.toCharArray());
      return new PKCS8EncryptedPrivateKeyInfo(der).decryptPrivateKeyInfo(decryptor).getEncoded();
    } catch (PKCSException | OperatorCreationException | IOException e) {
      throw new GeneralSecurityException(e);
    }
  }
}
