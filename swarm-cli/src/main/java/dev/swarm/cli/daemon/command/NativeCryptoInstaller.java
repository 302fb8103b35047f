package dev.swarm.cli.daemon.command;

import dev.swarm.core.pki.NativeCrypto;
import java.security.Provider;
import java.security.Security;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the native crypto provider with the JVM. The JDK's TLS and certificate path validation
 * use only registered providers.
 */
final class NativeCryptoInstaller {
  private static final Logger LOG = LoggerFactory.getLogger(NativeCryptoInstaller.class);

  private NativeCryptoInstaller() {}

  static void installInBackground() {
    // Keeps the kernel as the source of tokens, IDs and encryption keys.
    System.setProperty("com.amazon.corretto.crypto.provider.registerSecureRandom", "false");
    Thread.ofPlatform().name("crypto-loader").daemon().start(NativeCryptoInstaller::install);
  }

  private static void install() {
    NativeCrypto.provider().ifPresent(NativeCryptoInstaller::register);
    NativeCrypto.failure()
        .ifPresent(failure ->
            LOG.warn(
                "cannot load the native cryptography library, so the daemon uses the JDK's"
                    + " slower implementation: {}",
                describe(failure)));
  }

  private static void register(Provider provider) {
    Security.insertProviderAt(provider, 1);
    LOG.debug("cryptography provider: {}", provider.getInfo());
  }

  /**
   * Describes a native library load failure. Any dynamic linker error is in a suppressed exception.
   */
  private static String describe(Throwable failure) {
    Throwable[] suppressed = failure.getSuppressed();
    return (suppressed.length == 0 ? failure : suppressed[0]).toString();
  }
}
