package dev.swarm.core.pki;

import dev.swarm.core.Sha256;
import java.lang.reflect.InvocationTargetException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Provider;
import java.security.Signature;
import java.util.Optional;
import javax.crypto.Cipher;
import org.jspecify.annotations.Nullable;

/**
 * Supplies cryptographic algorithms from the Amazon Corretto Crypto Provider if that library is on
 * the class path and works on this machine, and from the JVM's providers otherwise. Each accepts
 * the keys, signatures and ciphertexts that the other produces. The native provider cuts the CPU
 * time of a TLS handshake by two thirds or more.
 *
 * <p>The first use loads the native library and runs its self-tests. This class never registers the
 * provider with the JVM.
 */
public final class NativeCrypto {
  private static final String PROVIDER_CLASS =
      "com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider";

  private static final Loaded LOADED = load();

  /** The result of loading: exactly one component is not null. */
  private record Loaded(@Nullable Provider provider, @Nullable Throwable failure) {}

  private NativeCrypto() {}

  public static Optional<Provider> provider() {
    return Optional.ofNullable(LOADED.provider());
  }

  public static Optional<Throwable> failure() {
    return Optional.ofNullable(LOADED.failure());
  }

  public static Cipher aesGcm() throws GeneralSecurityException {
    String name = "AES/GCM/NoPadding";
    Provider provider = LOADED.provider();
    return provider == null ? Cipher.getInstance(name) : Cipher.getInstance(name, provider);
  }

  public static MessageDigest sha256() {
    Provider provider = LOADED.provider();
    try {
      return provider == null ? Sha256.start() : MessageDigest.getInstance("SHA-256", provider);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JVM lacks SHA-256", e);
    }
  }

  static Signature signature(String name) throws GeneralSecurityException {
    Provider provider = LOADED.provider();
    return provider == null ? Signature.getInstance(name) : Signature.getInstance(name, provider);
  }

  static KeyFactory keyFactory(String name) throws GeneralSecurityException {
    Provider provider = LOADED.provider();
    return provider == null ? KeyFactory.getInstance(name) : KeyFactory.getInstance(name, provider);
  }

  static KeyPairGenerator keyPairGenerator(String name) throws GeneralSecurityException {
    Provider provider = LOADED.provider();
    return provider == null
        ? KeyPairGenerator.getInstance(name)
        : KeyPairGenerator.getInstance(name, provider);
  }

  /** Uses reflection, because the library is optional and has a different jar for each CPU. */
  private static Loaded load() {
    try {
      Class<?> type = Class.forName(PROVIDER_CLASS);
      Provider provider = (Provider) type.getField("INSTANCE").get(null);
      if (type.getMethod("getLoadingError").invoke(provider) instanceof Throwable failure) {
        return new Loaded(null, failure);
      }
      type.getMethod("assertHealthy").invoke(provider);
      // Some JDKs accept ciphers only from signed jars, and repackaging removes the signature.
      Cipher.getInstance("AES/GCM/NoPadding", provider);
      return new Loaded(provider, null);
    } catch (InvocationTargetException e) {
      return new Loaded(null, e.getTargetException());
    } catch (ReflectiveOperationException
        | GeneralSecurityException
        | LinkageError
        | RuntimeException e) {
      return new Loaded(null, e);
    }
  }
}
