package dev.swarm.core.pki;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Predicate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A TLS key manager that presents a node's or user's certificate whenever the handshake accepts its
 * key type. It ignores the peer's list of accepted issuers, because the old and new root CA have
 * the same name during a rotation.
 */
final class NodeKeyManager extends X509ExtendedKeyManager {
  private static final String ALIAS = "node";
  private static final String OTHER_ALIAS = "other";

  /** A private key and its certificate chain, leaf first. */
  record Keys(PrivateKey key, List<X509Certificate> chain) {
    static Keys of(NodeIdentity identity) {
      return new Keys(identity.key(), identity.chain());
    }
  }

  private final Keys keys;
  private final Keys other;
  private final Predicate<@Nullable SSLEngine> wantsOther;

  NodeKeyManager(NodeIdentity identity) {
    this(Keys.of(identity));
  }

  NodeKeyManager(Keys keys) {
    this(keys, keys, engine -> false);
  }

  /** Creates a server's key manager that presents {@code other} to the clients that want it. */
  NodeKeyManager(Keys keys, Keys other, Predicate<@Nullable SSLEngine> wantsOther) {
    this.keys = keys;
    this.other = other;
    this.wantsOther = wantsOther;
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    for (String keyType : keyTypes) {
      if (fits(ALIAS, keyType)) {
        return ALIAS;
      }
    }
    return null;
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    String alias = wantsOther.test(engine) ? OTHER_ALIAS : ALIAS;
    return fits(alias, keyType) ? alias : null;
  }

  @Override
  public @Nullable String chooseClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return chooseEngineClientAlias(keyTypes, issuers, null);
  }

  @Override
  public @Nullable String chooseServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return chooseEngineServerAlias(keyType, issuers, null);
  }

  @Override
  public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    return fits(ALIAS, keyType) ? new String[] {ALIAS} : null;
  }

  @Override
  public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    return fits(ALIAS, keyType) ? new String[] {ALIAS} : null;
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return keysOf(alias).chain().toArray(new X509Certificate[0]);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return keysOf(alias).key();
  }

  private Keys keysOf(String alias) {
    return alias.equals(OTHER_ALIAS) ? other : keys;
  }

  /** Whether the key has this type. TLS 1.2 may add a suffix, as in EC_RSA. */
  private boolean fits(String alias, String keyType) {
    String algorithm = keysOf(alias).key().getAlgorithm();
    return keyType.equals(algorithm) || keyType.startsWith(algorithm + "_");
  }
}
