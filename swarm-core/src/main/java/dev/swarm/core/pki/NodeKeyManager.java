package dev.swarm.core.pki;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Function;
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

  /** A private key and its certificate chain, leaf first. */
  record Keys(PrivateKey key, List<X509Certificate> chain) {
    static Keys of(NodeIdentity identity) {
      return new Keys(identity.key(), identity.chain());
    }
  }

  private final Function<@Nullable SSLEngine, Keys> serverKeys;
  private volatile Keys keys;

  NodeKeyManager(NodeIdentity identity) {
    this(Keys.of(identity));
  }

  NodeKeyManager(Keys keys) {
    this(keys, engine -> keys);
  }

  /** Creates a key manager for a single connection, whose server keys depend on the handshake. */
  NodeKeyManager(Keys initial, Function<@Nullable SSLEngine, Keys> serverKeys) {
    this.keys = initial;
    this.serverKeys = serverKeys;
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    for (String keyType : keyTypes) {
      if (fits(keyType)) {
        return ALIAS;
      }
    }
    return null;
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    keys = serverKeys.apply(engine);
    return fits(keyType) ? ALIAS : null;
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
    return fits(keyType) ? new String[] {ALIAS} : null;
  }

  @Override
  public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    return fits(keyType) ? new String[] {ALIAS} : null;
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    return alias.equals(ALIAS) ? keys.chain().toArray(new X509Certificate[0]) : null;
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    return alias.equals(ALIAS) ? keys.key() : null;
  }

  /** Whether the key has this type. TLS 1.2 may add a suffix, as in EC_RSA. */
  private boolean fits(String keyType) {
    String algorithm = keys.key().getAlgorithm();
    return keyType.equals(algorithm) || keyType.startsWith(algorithm + "_");
  }
}
