package dev.swarm.manager.ca;

import com.google.protobuf.ByteString;
import dev.swarm.core.PublicApi;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.port.IdSource;
import dev.swarm.core.spec.Defaults;
import dev.swarm.core.store.Change;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.NodeSpec;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A deprecated alias of {@link ClusterBootstrap}, the initial state of a new cluster. Methods
 * delegate to that class's methods of the same name.
 *
 * @deprecated use {@link ClusterBootstrap}
 */
@Deprecated
@PublicApi
public record Founding(Cluster cluster, Node node, NodeIdentity identity, List<Network> networks) {
  public static final Duration HEARTBEAT_DEFAULT = Defaults.HEARTBEAT_PERIOD;

  public static ClusterSpec defaultSpec() {
    return ClusterBootstrap.defaultSpec();
  }

  public static Founding create(
      ClusterSpec spec,
      NodeSpec.Availability availability,
      IdSource ids,
      SecureRandom random,
      Instant now) {
    return of(ClusterBootstrap.create(spec, availability, ids, random, now));
  }

  public static Founding create(
      ClusterSpec spec,
      NodeSpec.Availability availability,
      Validity validity,
      IdSource ids,
      SecureRandom random,
      Instant now) {
    return of(ClusterBootstrap.create(spec, availability, validity, ids, random, now));
  }

  public static ByteString newUnlockKey(SecureRandom random) {
    return ClusterBootstrap.newUnlockKey(random);
  }

  public Founding withNetworks(
      List<String> addressPool, int subnetBits, int vxlanPort, IdSource ids) {
    return of(toBootstrap().withNetworks(addressPool, subnetBits, vxlanPort, ids));
  }

  public List<Change> changes() {
    return toBootstrap().changes();
  }

  /** Converts this state to a {@link ClusterBootstrap}. */
  public ClusterBootstrap toBootstrap() {
    return new ClusterBootstrap(cluster, node, identity, networks);
  }

  private static Founding of(ClusterBootstrap state) {
    return new Founding(state.cluster(), state.node(), state.identity(), state.networks());
  }
}
