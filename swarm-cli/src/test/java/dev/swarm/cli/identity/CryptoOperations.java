package dev.swarm.cli.identity;

import dev.swarm.core.pki.CertificateAuthority;
import dev.swarm.core.pki.CertificateRequest;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NativeCrypto;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.core.pki.Validity;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.raft.storage.DataKeys;
import dev.swarm.manager.raft.storage.Sealer;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.KeyPair;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.Security;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/**
 * A node's cryptographic operations on encoded values, so that they can pass between class loaders
 * that have different providers.
 */
public interface CryptoOperations {
  String provider();

  /** Returns the certificate and key of a new root CA. */
  List<byte[]> createRoot();

  /** Returns a CSR and its new key. */
  List<byte[]> createRequest();

  byte[] issue(List<byte[]> root, byte[] request) throws Exception;

  /** Verifies a certificate and its key, and uses them at both ends of a TLS connection. */
  void connect(byte[] root, byte[] certificate, byte[] key) throws Exception;

  byte[] encrypt(byte[] key, byte[] plain);

  byte[] decrypt(byte[] key, byte[] encrypted) throws IOException;

  /** Registers the native provider as the daemon does, runs every operation and prints its name. */
  static void main(String[] arguments) throws Exception {
    NativeCrypto.provider().ifPresent(provider -> Security.insertProviderAt(provider, 1));
    CryptoOperations node = new Node();
    List<byte[]> root = node.createRoot();
    List<byte[]> request = node.createRequest();
    byte[] certificate = node.issue(root, request.getFirst());
    node.connect(root.getFirst(), certificate, request.getLast());
    NativeTlsCheck.connect(Node.identity(root.getFirst(), certificate, request.getLast()));
    byte[] key = new byte[32];
    byte[] plain = new byte[100_000];
    if (!Arrays.equals(plain, node.decrypt(key, node.encrypt(key, plain)))) {
      throw new AssertionError("decryption did not restore the plaintext");
    }
    System.out.println(node.provider());
  }

  /** Implements the operations with the classes of its own class loader. */
  final class Node implements CryptoOperations {
    private static final byte[] CONTEXT = {1, 2, 3};
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int STEPS = 50;

    private final SecureRandom random = new SecureRandom();

    @Override
    public String provider() {
      return NativeCrypto.provider().map(Provider::getName).orElse("JDK");
    }

    @Override
    public List<byte[]> createRoot() {
      CertificateAuthority authority = CertificateAuthority.create(Instant.now(), random);
      return List.of(authority.root().pem(), authority.keyPem());
    }

    @Override
    public List<byte[]> createRequest() {
      KeyPair keys = PrivateKeys.generate(random);
      return List.of(
          CertificateRequest.create(keys, random).pem(), PrivateKeys.encode(keys.getPrivate()));
    }

    @Override
    public byte[] issue(List<byte[]> root, byte[] request) throws CredentialException {
      return CertificateAuthority.load(root.getFirst(), root.getLast())
          .issue(
              CertificateRequest.parse(request),
              new PeerIdentity("cluster", NodeRole.MANAGER, "node"),
              Validity.DEFAULT,
              Instant.now(),
              random);
    }

    @Override
    public void connect(byte[] root, byte[] certificate, byte[] key) throws Exception {
      IdentityHolder holder = identity(root, certificate, key);
      connect(
          holder,
          () -> {
            SSLEngine server = holder.serverContext().createSSLEngine();
            server.setUseClientMode(false);
            server.setNeedClientAuth(true);
            return server;
          });
    }

    static IdentityHolder identity(byte[] root, byte[] certificate, byte[] key)
        throws CredentialException {
      return new IdentityHolder(
          NodeIdentity.of(RootCertificate.parse(root), certificate, PrivateKeys.decode(key)),
          new SystemClock());
    }

    static void connect(IdentityHolder holder, Supplier<SSLEngine> servers) throws Exception {
      for (String version : List.of("TLSv1.3", "TLSv1.2")) {
        connect(holder, servers.get(), version, "x25519", "secp256r1");
        connect(holder, servers.get(), version, "secp256r1");
      }
    }

    private static void connect(
        IdentityHolder holder, SSLEngine server, String version, String... groups)
        throws Exception {
      SSLEngine client = holder.clientContext(PeerIdentity.MANAGER_NAME).createSSLEngine();
      client.setUseClientMode(true);
      SSLParameters parameters = client.getSSLParameters();
      parameters.setProtocols(new String[] {version});
      parameters.setNamedGroups(groups);
      client.setSSLParameters(parameters);

      ByteBuffer message = ByteBuffer.wrap(CONTEXT);
      ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES);
      ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
      ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
      for (int step = 0; step < STEPS; step++) {
        client.wrap(message, toServer);
        receive(server, toServer, received);
        server.wrap(ByteBuffer.allocate(0), toClient);
        receive(client, toClient, received);
      }
      if (!received.flip().equals(message.rewind())) {
        throw new AssertionError("the server did not receive the message over " + version);
      }
    }

    private static void receive(SSLEngine engine, ByteBuffer wire, ByteBuffer into)
        throws SSLException {
      engine.unwrap(wire.flip(), into);
      wire.compact();
      for (Runnable task = engine.getDelegatedTask();
          task != null;
          task = engine.getDelegatedTask()) {
        task.run();
      }
    }

    @Override
    public byte[] encrypt(byte[] key, byte[] plain) {
      return new Sealer(DataKeys.of(key), random).seal(plain, CONTEXT);
    }

    @Override
    public byte[] decrypt(byte[] key, byte[] encrypted) throws IOException {
      return new Sealer(DataKeys.of(key), random).open(encrypted, CONTEXT, "the entry");
    }
  }
}
