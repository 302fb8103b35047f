package dev.swarm.core.pki;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPrivateKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8DecryptorProviderBuilder;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.util.io.pem.PemGenerationException;

/**
 * Generates private keys and converts them to and from PEM, optionally encrypted with a passphrase.
 */
public final class PrivateKeys {
  /** The largest key file accepted, in bytes: an 8192-bit RSA key needs less than half of it. */
  public static final int BYTES_MAX = 16 * 1024;

  /** The PBKDF2 iteration count. It can be low, as passphrases are 256 random bits. */
  private static final int PASSPHRASE_ROUNDS = 10_000;

  /**
   * Lazily holds the Bouncy Castle provider for key encryption, without installing it globally.
   * Creating it is slow, and most nodes never use autolock.
   */
  private static final class BouncyCastleHolder {
    private static final Provider PROVIDER = new BouncyCastleProvider();
  }

  private PrivateKeys() {}

  /** Generates an ECDSA P-256 key pair, the only type that this project creates. */
  public static KeyPair generate(SecureRandom random) {
    try {
      KeyPairGenerator generator = NativeCrypto.keyPairGenerator("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"), random);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime has no ECDSA P-256", e);
    }
  }

  /** Encodes the key as unencrypted PKCS#8 PEM. */
  public static byte[] encode(PrivateKey key) {
    return PemCodec.encode(PemCodec.PRIVATE_KEY, key.getEncoded());
  }

  /**
   * Encodes the key as PKCS#8 PEM, encrypted with AES-256 and a PBKDF2 key from {@code passphrase}.
   */
  public static byte[] encode(PrivateKey key, String passphrase, SecureRandom random) {
    try {
      var encryptor =
          new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
              .setProvider(BouncyCastleHolder.PROVIDER)
              .setPRF(PKCS8Generator.PRF_HMACSHA256)
              .setIterationCount(PASSPHRASE_ROUNDS)
              .setRandom(random)
              .setPassword(passphrase.toCharArray())
              .build();
      return PemCodec.encode(
          PemCodec.ENCRYPTED_KEY, new JcaPKCS8Generator(key, encryptor).generate().getContent());
    } catch (OperatorCreationException | PemGenerationException e) {
      throw new IllegalStateException("this Java runtime cannot encrypt a key", e);
    }
  }

  /** Whether {@code pem} is a passphrase-encrypted private key. */
  public static boolean isEncrypted(byte[] pem) throws CredentialException {
    return PemCodec.parse(pem, BYTES_MAX, "the private key").stream()
        .anyMatch(block -> block.type().equals(PemCodec.ENCRYPTED_KEY));
  }

  /**
   * Decrypts a key written by {@link #encode(PrivateKey, String, SecureRandom)}.
   *
   * @throws CredentialException if it is malformed or the passphrase is wrong
   */
  public static PrivateKey decode(byte[] pem, String passphrase) throws CredentialException {
    List<PemCodec.Block> blocks = PemCodec.parse(pem, BYTES_MAX, "the private key");
    if (blocks.size() != 1 || !blocks.getFirst().type().equals(PemCodec.ENCRYPTED_KEY)) {
      throw new CredentialException("the private key file must hold exactly one encrypted key");
    }
    try {
      var decryptor =
          new JceOpenSSLPKCS8DecryptorProviderBuilder()
              .setProvider(BouncyCastleHolder.PROVIDER)
              .build(passphrase.toCharArray());
      return fromPkcs8(
          new PKCS8EncryptedPrivateKeyInfo(blocks.getFirst().der())
              .decryptPrivateKeyInfo(decryptor));
    } catch (PKCSException
        | OperatorCreationException
        | IOException
        | GeneralSecurityException
        | RuntimeException e) {
      throw new CredentialException(
          "cannot decrypt the private key with the given encryption key", e);
    }
  }

  /**
   * Reads one PKCS#8 key, or one in an older form: SEC 1 for EC, PKCS#1 for RSA.
   *
   * @throws CredentialException if it is malformed, of an unknown kind, or encrypted
   */
  public static PrivateKey decode(byte[] pem) throws CredentialException {
    List<PemCodec.Block> blocks = PemCodec.parse(pem, BYTES_MAX, "the private key");
    if (blocks.size() != 1) {
      throw new CredentialException("the private key file must hold exactly one key");
    }
    PemCodec.Block block = blocks.getFirst();
    try {
      return switch (block.type()) {
        case PemCodec.PRIVATE_KEY -> fromPkcs8(PrivateKeyInfo.getInstance(block.der()));
        case "RSA PRIVATE KEY" -> fromPkcs8(fromPkcs1(block.der()));
        case "EC PRIVATE KEY" -> fromPkcs8(fromSec1(block.der()));
        case PemCodec.ENCRYPTED_KEY ->
            throw new CredentialException("the private key is encrypted: unlock it first");
        default -> throw new CredentialException("unsupported private key type " + block.type());
      };
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      // ASN.1 readers report malformed input with unchecked types.
      throw new CredentialException("the private key is malformed or of an unknown type", e);
    }
  }

  /** Whether the keys form an EC or RSA key pair. */
  static boolean match(PublicKey publicKey, PrivateKey privateKey) {
    if (publicKey instanceof ECPublicKey && privateKey instanceof ECPrivateKey) {
      return signsFor(privateKey, publicKey);
    }
    return publicKey instanceof RSAPublicKey pub
        && privateKey instanceof RSAPrivateKey priv
        && pub.getModulus().equals(priv.getModulus());
  }

  /**
   * Checks an EC pair with a test signature. Deriving the public key with Bouncy Castle would load
   * 300 more classes.
   */
  private static boolean signsFor(PrivateKey privateKey, PublicKey publicKey) {
    try {
      Signature ecdsa = NativeCrypto.signature("SHA256withECDSA");
      ecdsa.initSign(privateKey);
      byte[] signature = ecdsa.sign();
      ecdsa.initVerify(publicKey);
      return ecdsa.verify(signature);
    } catch (GeneralSecurityException e) {
      return false; // different curves, or a curve that TLS could not use either
    }
  }

  private static PrivateKey fromPkcs8(PrivateKeyInfo info)
      throws IOException, GeneralSecurityException {
    boolean ec =
        info.getPrivateKeyAlgorithm().getAlgorithm().equals(X9ObjectIdentifiers.id_ecPublicKey);
    return NativeCrypto.keyFactory(ec ? "EC" : "RSA")
        .generatePrivate(new PKCS8EncodedKeySpec(info.getEncoded()));
  }

  private static PrivateKeyInfo fromPkcs1(byte[] der) throws IOException {
    return new PrivateKeyInfo(
        new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE),
        org.bouncycastle.asn1.pkcs.RSAPrivateKey.getInstance(der));
  }

  private static PrivateKeyInfo fromSec1(byte[] der) throws IOException {
    var key = org.bouncycastle.asn1.sec.ECPrivateKey.getInstance(der);
    var algorithm =
        new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, key.getParametersObject());
    return new PrivateKeyInfo(algorithm, key);
  }
}
