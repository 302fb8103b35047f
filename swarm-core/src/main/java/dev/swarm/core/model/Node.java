package dev.swarm.core.model;

import dev.swarm.core.base.constraint.Subject;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.spec.TaskPolicy;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.IssuanceStatus;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.PluginDescription;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A machine in the cluster, either a manager or a worker.
 *
 * @param spec the desired labels, role and availability
 * @param description reported by the node; empty until it first registers
 * @param certificate the most recently issued certificate, with its signing request
 * @param role the node's current role; its certificate may have the previous role until it is
 *     renewed
 * @param networks the network attachments of the node's load balancer
 * @param issued the node's certificate history; only the store updates it
 * @param drain how the node is or was last drained; empty for an active node
 */
public record Node(
    NodeId id,
    Meta meta,
    NodeSpec spec,
    NodeDescription description,
    Status status,
    Certificate certificate,
    NodeRole role,
    List<Attachment> networks,
    IssuedCertificates issued,
    Optional<Drain> drain)
    implements Subject {
  /** The plugin type under which a node advertises its network drivers. */
  public static final String NETWORK_PLUGIN = "Network";

  /**
   * The network plugin name advertised by a Swarm daemon that gets overlay state from the managers.
   */
  public static final String OVERLAY_AS_TOLD = "swarm-overlay";

  /** The network plugin name advertised by a Swarm daemon that joins Docker Engine's gossip. */
  public static final String GOSSIP = "swarm-gossip";

  /** The network plugin advertised by a node that can encrypt overlay traffic. */
  public static final String OVERLAY_ENCRYPTION = "swarm-ipsec";

  /** The plugin type under which the Swarm daemon advertises its task runtimes. */
  public static final String RUNTIME_PLUGIN = "Runtime";

  /** The runtime plugin name that a node advertises while its container engine is unresponsive. */
  public static final String ENGINE_AWAY = "engine-away";

  /** The network plugin name advertised by a Docker Engine with overlay support. */
  public static final String OVERLAY = "overlay";

  private static final String DEFAULT_TAG = ":latest";

  /** Creates a node without a graceful drain. */
  public Node(
      NodeId id,
      Meta meta,
      NodeSpec spec,
      NodeDescription description,
      Status status,
      Certificate certificate,
      NodeRole role,
      List<Attachment> networks,
      IssuedCertificates issued) {
    this(
        id, meta, spec, description, status, certificate, role, networks, issued, Optional.empty());
  }

  /** Creates a node without network attachments. */
  public Node(
      NodeId id,
      Meta meta,
      NodeSpec spec,
      NodeDescription description,
      Status status,
      Certificate certificate,
      NodeRole role) {
    this(
        id, meta, spec, description, status, certificate, role, List.of(), IssuedCertificates.NONE);
  }

  /** A node's liveness, as the managers see it. */
  public enum State {
    /** The node has not registered since it was created or since this leader was elected. */
    UNKNOWN,
    DOWN,
    READY,
    /** The daemon stopped gracefully and is expected to return soon. */
    DISCONNECTED
  }

  /**
   * A node's liveness state and its details.
   *
   * @param message the reason for the state, for users
   * @param addr the source address of the node's connection, without a port
   * @param since when the node entered this state, or last lost or regained its engine
   * @param holdUntil until when rescheduling is delayed because many nodes went Down together;
   *     otherwise {@link Instant#EPOCH}
   */
  public record Status(State state, String message, String addr, Instant since, Instant holdUntil) {
    public static final Status NEW = new Status(State.UNKNOWN, "", "", Instant.EPOCH);

    /** Creates a status that does not delay rescheduling. */
    public Status(State state, String message, String addr, Instant since) {
      this(state, message, addr, since, Instant.EPOCH);
    }

    public Status withHoldUntil(Instant until) {
      return new Status(state, message, addr, since, until);
    }
  }

  public boolean isReady() {
    return status.state() == State.READY;
  }

  public boolean isDown() {
    return status.state() == State.DOWN;
  }

  /**
   * Whether the node's daemon stopped gracefully and is expected back soon, so that the node keeps
   * its tasks.
   */
  public boolean isOnBreak() {
    return status.state() == State.DISCONNECTED;
  }

  /** Whether the node runs the Swarm daemon, and not only Docker Engine. */
  public boolean runsDaemon() {
    return description().getEngine().getPluginsList().stream()
        .anyMatch(plugin -> plugin.getType().equals(RUNTIME_PLUGIN));
  }

  /**
   * Whether the node's daemon supports the minimum feature level. An older daemon gets only the
   * work that a Docker Engine node can do.
   */
  public boolean runsSupportedDaemon() {
    return description().getFeatureLevel() >= FeatureLevel.MINIMUM;
  }

  /** A drain of a node that is already Down is the operator's word that the node is off. */
  public boolean isDrainedWhileDown() {
    return isDown()
        && isDrained()
        && drain().filter(drain -> drain.startedAt().isBefore(status().since())).isEmpty();
  }

  /** Whether the operator has drained the node with {@code --leave-volumes}. */
  public boolean isDrainedWithoutData() {
    return isDrained()
        && drain().filter(drain -> drain.paced() && !drain.keepVolumes()).isPresent();
  }

  public boolean isDrained() {
    return spec.getAvailability() == NodeSpec.Availability.DRAIN;
  }

  public boolean isActive() {
    return spec.getAvailability() == NodeSpec.Availability.ACTIVE;
  }

  /** Whether the node supports overlay networks. */
  public boolean carriesOverlays() {
    return carriesOverlaysAsTold() || carriesOverlaysByGossip();
  }

  /** Whether the node gets overlay network state from the managers rather than by gossip. */
  public boolean carriesOverlaysAsTold() {
    return hasNetworkPlugin(OVERLAY_AS_TOLD);
  }

  /** Whether this is a Docker Engine node, which gets overlay state through gossip. */
  public boolean carriesOverlaysByGossip() {
    return hasNetworkPlugin(OVERLAY);
  }

  /**
   * Whether the node runs this project's daemon and joins Docker Engine's gossip, to announce its
   * containers to Docker Engine nodes.
   */
  public boolean tellsStock() {
    return hasNetworkPlugin(GOSSIP);
  }

  /** Whether the node reports that its container engine is unresponsive. */
  public boolean lacksItsEngine() {
    return hasPlugin(RUNTIME_PLUGIN, ENGINE_AWAY);
  }

  /**
   * Whether the node supports a task's runtime. A node whose container engine is unresponsive still
   * counts as supporting containers, so that it keeps its tasks.
   */
  public boolean supportsRuntime(String runtime) {
    return offers(runtime) || (runtime.equals(TaskPolicy.CONTAINER) && lacksItsEngine());
  }

  private boolean offers(String runtime) {
    boolean declaresRuntimes = false;
    for (PluginDescription plugin : description().getEngine().getPluginsList()) {
      if (plugin.getType().equals(RUNTIME_PLUGIN)) {
        declaresRuntimes = true;
        if (plugin.getName().equals(runtime)) {
          return true;
        }
      }
    }
    return !declaresRuntimes && runtime.equals(TaskPolicy.CONTAINER);
  }

  /** Whether the node advertises a network driver with this name. */
  public boolean hasNetworkPlugin(String name) {
    return hasPlugin(NETWORK_PLUGIN, name);
  }

  private boolean hasPlugin(String type, String name) {
    for (PluginDescription plugin : description.getEngine().getPluginsList()) {
      if (isNamed(plugin.getName(), name) && plugin.getType().equals(type)) {
        return true;
      }
    }
    return false;
  }

  /** Whether {@code plugin} is {@code name} or {@code name:latest}. Does not allocate. */
  private static boolean isNamed(String plugin, String name) {
    return plugin.equals(name)
        || (plugin.length() == name.length() + DEFAULT_TAG.length()
            && plugin.startsWith(name)
            && plugin.endsWith(DEFAULT_TAG));
  }

  @Override
  public String idText() {
    return id.value();
  }

  @Override
  public String hostname() {
    return description.getHostname();
  }

  /** Returns the hostname, or the ID if the node has not reported a hostname yet. */
  public String name() {
    return hostname().isEmpty() ? id.value() : hostname();
  }

  @Override
  public String address() {
    return status.addr();
  }

  /** Returns the address for overlay traffic: the reported one, or else the connection's source. */
  public String dataPathAddress() {
    String reported = description.getDataPathAddr();
    return reported.isEmpty() ? address() : reported;
  }

  /** Returns a copy with another spec. A spec that makes the node active ends its drain. */
  public Node withSpec(NodeSpec newSpec) {
    Optional<Drain> kept =
        drain.filter(drain -> newSpec.getAvailability() != NodeSpec.Availability.ACTIVE);
    return new Node(
        id, meta, newSpec, description, status, certificate, role, networks, issued, kept);
  }

  public Node withDrain(Drain newDrain) {
    return new Node(
        id,
        meta,
        spec,
        description,
        status,
        certificate,
        role,
        networks,
        issued,
        Optional.of(newDrain));
  }

  public Node withStatus(Status newStatus) {
    return new Node(
        id, meta, spec, description, newStatus, certificate, role, networks, issued, drain);
  }

  public Node withDescription(NodeDescription newDescription) {
    return new Node(
        id, meta, spec, newDescription, status, certificate, role, networks, issued, drain);
  }

  public Node withCertificate(Certificate newCertificate) {
    return new Node(
        id, meta, spec, description, status, newCertificate, role, networks, issued, drain);
  }

  /**
   * Returns a copy whose certificate status is ROTATE, which makes the node's agent renew its
   * certificate.
   */
  public Node askedToRenew() {
    IssuanceStatus rotate =
        certificate.getStatus().toBuilder().setState(IssuanceStatus.State.ROTATE).build();
    return withCertificate(certificate.toBuilder().setStatus(rotate).build());
  }

  public Node withRole(NodeRole newRole) {
    return new Node(
        id, meta, spec, description, status, certificate, newRole, networks, issued, drain);
  }

  public Node withNetworks(List<Attachment> newNetworks) {
    return new Node(
        id,
        meta,
        spec,
        description,
        status,
        certificate,
        role,
        List.copyOf(newNetworks),
        issued,
        drain);
  }

  public Node withIssued(IssuedCertificates nowIssued) {
    return new Node(
        id, meta, spec, description, status, certificate, role, networks, nowIssued, drain);
  }

  public Node withMeta(Meta newMeta) {
    return new Node(
        id, newMeta, spec, description, status, certificate, role, networks, issued, drain);
  }
}
