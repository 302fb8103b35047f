package dev.swarm.cli.embed;

import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.RootCertificate;
import dev.swarm.host.DurableFiles;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.Manager;
import dev.swarm.manager.ManagerOptions;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.ca.ClusterBootstrap;
import docker.swarmkit.v1.NodeSpec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;

/** An embedding example: a manager that stores its cluster in a directory and survives restarts. */
final class DurableManager {
  private final Path directory;
  private final HostPort address;

  /**
   * @param address the address at which other nodes reach and join this manager
   */
  DurableManager(Path directory, HostPort address) {
    this.directory = directory;
    this.address = address;
  }

  /** Initializes a new cluster, or resumes the one in the directory. */
  Manager start() throws IOException, CredentialException {
    if (Files.exists(file("node.crt"))) {
      return Manager.start(options(loaded()));
    }
    SecureRandom random = new SecureRandom();
    ClusterBootstrap bootstrap =
        ClusterBootstrap.create(
            ClusterBootstrap.defaultSpec(),
            NodeSpec.Availability.DRAIN,
            new RandomIds(random),
            random,
            new SystemClock().now());
    store(bootstrap.identity());
    return Manager.start(options(bootstrap.identity()).withFounding(bootstrap));
  }

  private ManagerOptions options(NodeIdentity identity) {
    return ManagerOptions.onDisk(
        new IdentityHolder(identity, new SystemClock()),
        file("manager"),
        new InetSocketAddress(address.host(), address.port()),
        address);
  }

  private NodeIdentity loaded() throws IOException, CredentialException {
    return NodeIdentity.of(
        RootCertificate.parse(Files.readAllBytes(file("root.crt"))),
        Files.readAllBytes(file("node.crt")),
        PrivateKeys.decode(Files.readAllBytes(file("node.key"))));
  }

  /** Writes the node certificate last, so its presence implies that the other files exist. */
  private void store(NodeIdentity identity) throws IOException {
    DurableFiles.createDirectory(directory);
    DurableFiles.replace(file("root.crt"), identity.root().pem());
    DurableFiles.replace(file("node.key"), PrivateKeys.encode(identity.key()));
    DurableFiles.replace(file("node.crt"), identity.chainPem());
  }

  private Path file(String name) {
    return directory.resolve(name);
  }
}
