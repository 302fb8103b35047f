package dev.swarm.core.model;

import dev.swarm.core.constraint.Subject;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.IssuanceStatus;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.PluginDescription;
import java.time.Instant;
import java.util.List;

/**
 * A machine of the cluster.
 *
 * @param spec what the operator wishes of it: labels, role, availability
 * @param description what the machine says of itself; empty before it first registered
 * @param certificate the last one issued to it, with the request it answers
 * @param role what its certificate says
 * @param networks its load balancer's places on the networks that reach it
 * @param issued what is kept of all certificates it was ever given; kept up by the store alone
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
    IssuedCertificates issued)
    implements Subject {
  /** The type of the plugins by which a node says what networks it can be on. */
  public static final String NETWORK_PLUGIN = "Network";

  /**
   * What a node of this project can: be on networks that span nodes, as the managers tell it. Stock
   * engines do the same under another name, but learn of each other by gossip.
   */
  public static final String OVERLAY_AS_TOLD = "swarm-overlay";

  /** What such a node says besides if it takes part in the stock engines' gossip, too. */
  public static final String GOSSIP = "swarm-gossip";

  /** The network plugin that a native node advertises if it can encrypt overlay traffic. */
  public static final String OVERLAY_ENCRYPTION = "swarm-ipsec";

  /** The type of the plugins by which a node of this project says what it can run. */
  public static final String RUNTIME_PLUGIN = "Runtime";

  /** What a node can run that would run containers, but whose engine has not answered for long. */
  public static final String ENGINE_AWAY = "engine-away";

  /** What a stock engine says that can be on networks that span nodes. */
  public static final String OVERLAY = "overlay";

  private static final String DEFAULT_TAG = ":latest";

  /** A node that is on no network. */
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

  /** What the managers know of a node's life. */
  public enum State {
    /** Not heard of since this leader took over, or since the node was created. */
    UNKNOWN,
    DOWN,
    READY,
    /** Its program stopped in good order and is to be back soon. */
    DISCONNECTED
  }

  /**
   * @param message why, for people
   * @param addr the address its connection came from, without a port
   * @param since when it came to this state
   * @param holdUntil for a Down node, until when its tasks are held because other nodes failed with
   *     it; {@link Instant#EPOCH} if they are not
   */
  public record Status(State state, String message, String addr, Instant since, Instant holdUntil) {
    public static final Status NEW = new Status(State.UNKNOWN, "", "", Instant.EPOCH);

    /** A status without a hold. */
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

  /** Whether its program stopped in good order: it is not heard, and its tasks are to stay. */
  public boolean isOnBreak() {
    return status.state() == State.DISCONNECTED;
  }

  public boolean isDrained() {
    return spec.getAvailability() == NodeSpec.Availability.DRAIN;
  }

  public boolean isActive() {
    return spec.getAvailability() == NodeSpec.Availability.ACTIVE;
  }

  /** Whether it can be on networks that span nodes, of one kind or the other. */
  public boolean carriesOverlays() {
    return carriesOverlaysAsTold() || carriesOverlaysByGossip();
  }

  /** Whether the managers tell it who else is on its networks. */
  public boolean carriesOverlaysAsTold() {
    return hasNetworkPlugin(OVERLAY_AS_TOLD);
  }

  /** Whether it is a stock engine, which hears from others of its kind who is on its networks. */
  public boolean carriesOverlaysByGossip() {
    return hasNetworkPlugin(OVERLAY);
  }

  /** Whether stock engines hear of its containers, though it is none. */
  public boolean tellsStock() {
    return hasNetworkPlugin(GOSSIP);
  }

  /** Whether it said that its engine does not answer. */
  public boolean lacksItsEngine() {
    return hasPlugin(RUNTIME_PLUGIN, ENGINE_AWAY);
  }

  /** Whether its engine has a driver for networks of its own by that name. */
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

  /** Specs may omit the default tag of a managed plugin. Allocates nothing: this is a hot path. */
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

  /** What people call it: its host's name, or its id before it has said that. */
  public String name() {
    return hostname().isEmpty() ? id.value() : hostname();
  }

  @Override
  public String address() {
    return status.addr();
  }

  public Node withSpec(NodeSpec newSpec) {
    return new Node(id, meta, newSpec, description, status, certificate, role, networks, issued);
  }

  public Node withStatus(Status newStatus) {
    return new Node(id, meta, spec, description, newStatus, certificate, role, networks, issued);
  }

  public Node withDescription(NodeDescription newDescription) {
    return new Node(id, meta, spec, newDescription, status, certificate, role, networks, issued);
  }

  public Node withCertificate(Certificate newCertificate) {
    return new Node(id, meta, spec, description, status, newCertificate, role, networks, issued);
  }

  /** Its agent is to renew its certificate now. */
  public Node askedToRenew() {
    IssuanceStatus rotate =
        certificate.getStatus().toBuilder().setState(IssuanceStatus.State.ROTATE).build();
    return withCertificate(certificate.toBuilder().setStatus(rotate).build());
  }

  public Node withRole(NodeRole newRole) {
    return new Node(id, meta, spec, description, status, certificate, newRole, networks, issued);
  }

  public Node withNetworks(List<Attachment> newNetworks) {
    return new Node(
        id, meta, spec, description, status, certificate, role, List.copyOf(newNetworks), issued);
  }

  public Node withIssued(IssuedCertificates nowIssued) {
    return new Node(id, meta, spec, description, status, certificate, role, networks, nowIssued);
  }

  public Node withMeta(Meta newMeta) {
    return new Node(id, newMeta, spec, description, status, certificate, role, networks, issued);
  }
}
