package dev.swarm.core.control.node;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.cluster.ClusterSecrets;
import dev.swarm.core.model.Invitation;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.JoinToken;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.CreateInvitationRequest;
import dev.swarm.v1.CreateInvitationResponse;
import dev.swarm.v1.ListInvitationsResponse;
import dev.swarm.v1.RemoveInvitationRequest;
import dev.swarm.v1.RemoveInvitationResponse;
import docker.swarmkit.v1.Certificate;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RootCA;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Creates, lists, revokes and redeems join tokens that have an expiry or a use limit. */
public final class InvitationControl {
  static final int INVITATIONS_MAX = 1000;

  /** How long an unusable token is kept, so that errors can say why it is rejected. */
  static final Duration RETENTION = Duration.ofDays(7);

  private static final String KIND = "join token";
  private static final String NEW_ONE =
      "; run 'swarm join-token create' on a manager to get a new one";

  private InvitationControl() {}

  /**
   * Creates a join token with an optional expiry and use limit. Only a hash is stored, so only the
   * reply contains the token.
   */
  public static Decision<CreateInvitationResponse> create(
      CreateInvitationRequest request, ClusterSecrets secrets) {
    Optional<Rejection> wrong =
        Checks.duration(request.getExpiresAfter(), "the time until a join token expires")
            .or(() ->
                Checks.refuseIf(
                    request.getUsesMax() < 0,
                    "the use limit of the join token is out of range: use 0 for unlimited"))
            .or(() -> NodeControl.check(request.hasNode(), request.getNode()))
            .or(() ->
                Checks.refuseIf(
                    request.getNode().getAnnotations().getLabelsMap().keySet().stream()
                        .anyMatch(String::isBlank),
                    "a node label of the join token has an empty key"));
    return Refuse.unless(wrong, () -> (draft, context) -> create(request, secrets, draft, context));
  }

  private static Verdict<CreateInvitationResponse> create(
      CreateInvitationRequest request,
      ClusterSecrets secrets,
      Snapshot draft,
      Decision.Context context) {
    Optional<RootCA> root = draft.cluster().map(cluster -> cluster.object().getRootCa());
    if (root.isEmpty()) {
      return Verdict.reject(
          new Rejection(Rejection.Kind.UNAVAILABLE, "the cluster is not ready yet; try again"));
    }
    List<Change> changes = new ArrayList<>();
    String current = digest(draft);
    inOrder(draft)
        .filter(known -> isForgotten(known, current, context.now()))
        .forEach(known -> changes.add(new Change.RemoveInvitation(known.id())));
    if (draft.invitations().size() - changes.size() >= INVITATIONS_MAX) {
      return Verdict.reject(
          Refuse.precondition(
              "the swarm already has the maximum of %d join tokens with limits: remove some with 'swarm join-token rm'"
                  .formatted(INVITATIONS_MAX)));
    }
    JoinToken token = parsed(secrets.joinToken(root.get()));
    Duration length = Durations.toJava(request.getExpiresAfter());
    Invitation made =
        new Invitation(
            token.fingerprint(),
            Meta.NONE,
            token.rootDigest(),
            length.isZero()
                ? Optional.empty()
                : Optional.of(context.now().plus(length).truncatedTo(ChronoUnit.MILLIS)),
            request.getUsesMax(),
            0,
            request.getNode().toBuilder().setMembership(NodeSpec.Membership.ACCEPTED).build());
    changes.add(new Change.PutInvitation(made));
    CreateInvitationResponse response =
        CreateInvitationResponse.newBuilder().setId(made.id()).setToken(token.format()).build();
    return Verdict.accept(changes, snapshot -> response);
  }

  private static boolean isForgotten(Invitation known, String root, Instant now) {
    Instant ended = known.until().filter(now::isAfter).orElseGet(known.meta()::updatedAt);
    return known.state(now, root) != Invitation.State.OPEN && ended.plus(RETENTION).isBefore(now);
  }

  public static ListInvitationsResponse list(Snapshot snapshot, Instant now) {
    ListInvitationsResponse.Builder response = ListInvitationsResponse.newBuilder();
    String root = digest(snapshot);
    inOrder(snapshot).forEach(known -> response.addInvitations(shown(known, root, now)));
    return response.build();
  }

  private static Stream<Invitation> inOrder(Snapshot snapshot) {
    return snapshot.invitations().stream()
        .sorted(
            Comparator.comparingLong((Invitation known) -> known.meta().createdAtMillis())
                .thenComparing(Invitation::id));
  }

  private static dev.swarm.v1.Invitation shown(Invitation known, String root, Instant now) {
    dev.swarm.v1.Invitation.Builder shown =
        dev.swarm.v1.Invitation.newBuilder()
            .setId(known.id())
            .setCreatedAt(Durations.toWire(known.meta().createdAt()))
            .setUsesMax(known.usesMax())
            .setUses(known.uses())
            .setState(
                switch (known.state(now, root)) {
                  case OPEN -> dev.swarm.v1.Invitation.State.OPEN;
                  case USED_UP -> dev.swarm.v1.Invitation.State.USED_UP;
                  case EXPIRED -> dev.swarm.v1.Invitation.State.EXPIRED;
                  case OUTDATED -> dev.swarm.v1.Invitation.State.OUTDATED;
                })
            .setNode(known.node());
    known.until().map(Durations::toWire).ifPresent(shown::setUntil);
    return shown.build();
  }

  /** Revokes a join token by ID prefix. Nodes that already joined with it stay in the swarm. */
  public static Decision<RemoveInvitationResponse> remove(RemoveInvitationRequest request) {
    return (draft, context) -> {
      String id = request.getId();
      List<Invitation> matching =
          id.isBlank()
              ? List.of()
              : inOrder(draft).filter(known -> known.id().startsWith(id)).toList();
      if (matching.size() > 1) {
        return Verdict.reject(
            Refuse.invalid("%s %s is ambiguous (%d found)".formatted(KIND, id, matching.size())));
      }
      return matching.isEmpty()
          ? Verdict.reject(Refuse.notFound(KIND, id))
          : Verdict.accept(
              List.of(new Change.RemoveInvitation(matching.getFirst().id())),
              snapshot -> RemoveInvitationResponse.getDefaultInstance());
    };
  }

  /** Looks up a join token among those with an expiry or use limit. */
  public static Optional<Invitation> find(Snapshot snapshot, String token) {
    try {
      return snapshot.invitations().find(JoinToken.parse(token).fingerprint());
    } catch (CredentialException e) {
      return Optional.empty();
    }
  }

  /** Rejects a join token that is used up, expired or predates a root CA rotation. */
  public static Optional<Rejection> refusal(Snapshot snapshot, Invitation known, Instant now) {
    return switch (known.state(now, digest(snapshot))) {
      case OPEN -> Optional.empty();
      case USED_UP ->
          Checks.refuseIf(
              true,
              "this join token is used up: "
                  + (known.usesMax() == 1 ? "one node has" : known.usesMax() + " nodes have")
                  + " joined with it, which is its limit"
                  + NEW_ONE);
      case EXPIRED ->
          Checks.refuseIf(
              true,
              "this join token has expired"
                  + known.until().map(end -> " at " + end).orElse("")
                  + NEW_ONE);
      case OUTDATED ->
          Checks.refuseIf(
              true,
              "this join token was created before the swarm's root certificate was rotated"
                  + NEW_ONE);
    };
  }

  /**
   * Adds a node that joins with a limited-use token, and counts one use. The token supplies the
   * node's initial spec, such as its labels.
   *
   * @param invitation the token's ID
   */
  public static Decision<NodeId> join(String invitation, NodeId id, Certificate certificate) {
    return (draft, context) -> {
      Optional<Invitation> found = draft.invitations().find(invitation);
      if (found.isEmpty()) {
        return Verdict.reject(NodeAdmission.noToken());
      }
      Invitation known = found.get();
      Optional<Rejection> refused = refusal(draft, known, context.now());
      return refused.isPresent()
          ? Verdict.reject(refused.get())
          : Verdict.accept(
              List.of(
                  new Change.PutNode(NodeAdmission.node(id, known.node(), certificate)),
                  new Change.PutInvitation(known.used())),
              snapshot -> id);
    };
  }

  /** Reads the root CA digest from the cluster's worker join token. */
  private static String digest(Snapshot snapshot) {
    return snapshot
        .cluster()
        .map(cluster -> cluster.object().getRootCa().getJoinTokens().getWorker())
        .map(worker -> parsed(worker).rootDigest())
        .orElse("");
  }

  private static JoinToken parsed(String own) {
    try {
      return JoinToken.parse(own);
    } catch (CredentialException e) {
      throw new IllegalStateException("the join token stored in the cluster state is malformed", e);
    }
  }
}
