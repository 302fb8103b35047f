package dev.swarm.core.control.cluster;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.ListFilters;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.network.allocator.NetworkPlan;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.CAConfig;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.GetClusterRequest;
import docker.swarmkit.v1.GetClusterResponse;
import docker.swarmkit.v1.JoinTokens;
import docker.swarmkit.v1.KeyRotation;
import docker.swarmkit.v1.ListClustersRequest;
import docker.swarmkit.v1.ListClustersResponse;
import docker.swarmkit.v1.RootCA;
import docker.swarmkit.v1.UpdateClusterRequest;
import docker.swarmkit.v1.UpdateClusterResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads and updates the cluster's settings and join tokens. A cluster shown to a client never
 * contains a private key.
 */
public final class ClusterControl {
  private static final String KIND = "cluster";
  private static final int VXLAN_PORT_DEFAULT = 4789;

  private ClusterControl() {}

  public static Optional<Rejection> refusalOf(ClusterSpec spec) {
    return ClusterSpecValidator.check(true, spec);
  }

  /**
   * Updates the cluster's spec and, on request, rotates its join tokens.
   *
   * @param secrets generates new tokens and keys
   */
  public static Decision<UpdateClusterResponse> update(
      UpdateClusterRequest request, ClusterSecrets secrets) {
    Optional<Rejection> wrong =
        Checks.refuseIf(
                !request.hasClusterVersion(),
                "the update request does not specify the cluster's current version")
            .or(() -> ClusterSpecValidator.check(request.hasSpec(), request.getSpec()));
    return Refuse.unless(wrong, () -> (draft, context) -> update(request, secrets, draft, context));
  }

  private static Verdict<UpdateClusterResponse> update(
      UpdateClusterRequest request,
      ClusterSecrets secrets,
      Snapshot draft,
      Decision.Context context) {
    Optional<Cluster> found = find(draft, request.getClusterId());
    if (found.isEmpty()) {
      return Verdict.reject(Refuse.notFound(KIND, request.getClusterId()));
    }
    Cluster old = found.get();
    if (old.meta().version() != request.getClusterVersion().getIndex()) {
      return Verdict.reject(Rejection.stale());
    }
    Optional<Rejection> refused =
        ClusterSpecValidator.checkAgainst(old, request.getSpec())
            .or(() -> DataPathSetting.check(draft, old, request.getSpec()))
            .or(() -> FeatureLevels.refusalOfLimit(old, request));
    if (refused.isPresent()) {
      return Verdict.reject(refused.get());
    }
    return switch (RootRotations.asked(
        old.object().getRootCa(), request.getSpec().getCaConfig(), secrets)) {
      case RootRotations.Outcome.Refused(Rejection rejection) -> Verdict.reject(rejection);
      case RootRotations.Outcome.Root(RootCA root) ->
          update(request, secrets, draft, old, root, context);
    };
  }

  private static Verdict<UpdateClusterResponse> update(
      UpdateClusterRequest request,
      ClusterSecrets secrets,
      Snapshot draft,
      Cluster old,
      RootCA root,
      Decision.Context context) {
    docker.swarmkit.v1.Cluster.Builder object =
        Blacklist.withoutExpired(old.object(), context.now()).toBuilder()
            .setSpec(DataPathSetting.keptIn(withoutKeys(request.getSpec()), old))
            .setRootCa(root);
    rotate(object.getRootCaBuilder(), request.getRotation(), secrets);
    if (request.hasFeatureLevelMax()) {
      object.setFeatureLevelMax(request.getFeatureLevelMax());
    }
    Cluster made =
        old.withObject(
            UnlockKeys.settle(
                HeartbeatPeriods.withFormer(old.object(), object.build(), context.now()),
                request.getRotation().getManagerUnlockKey(),
                secrets::unlockKey));
    Meta touched = old.meta().touched(context.index(), context.now().toEpochMilli());
    List<Change> changes = new ArrayList<>(List.of(new Change.PutCluster(made)));
    changes.addAll(DataPathSetting.networkChanges(draft, made));
    return Verdict.accept(
        changes,
        snapshot ->
            UpdateClusterResponse.newBuilder()
                .setCluster(redacted(snapshot.cluster().orElseGet(() -> made.withMeta(touched))))
                .build());
  }

  /**
   * Clears the signing CA's certificate and key from the spec, where they would trigger a CA
   * rotation on every update.
   */
  private static ClusterSpec withoutKeys(ClusterSpec spec) {
    ClusterSpec.Builder kept = spec.toBuilder();
    if (spec.hasCaConfig()) {
      kept.getCaConfigBuilder().clearSigningCaCert().clearSigningCaKey();
    }
    return kept.build();
  }

  private static void rotate(RootCA.Builder root, KeyRotation rotation, ClusterSecrets secrets) {
    RootCA before = root.build();
    JoinTokens.Builder tokens = root.getJoinTokensBuilder();
    if (rotation.getWorkerJoinToken()) {
      tokens.setWorker(secrets.joinToken(before));
    }
    if (rotation.getManagerJoinToken()) {
      tokens.setManager(secrets.joinToken(before));
    }
  }

  public static Verdict<GetClusterResponse> get(Snapshot snapshot, GetClusterRequest request) {
    return find(snapshot, request.getClusterId())
        .map(cluster -> GetClusterResponse.newBuilder().setCluster(redacted(cluster)).build())
        .map(response -> Verdict.accept(List.of(), same -> response))
        .orElseGet(() -> Verdict.reject(Refuse.notFound(KIND, request.getClusterId())));
  }

  public static ListClustersResponse list(Snapshot snapshot, ListClustersRequest request) {
    ListClustersRequest.Filters filters = request.getFilters();
    ListClustersResponse.Builder response = ListClustersResponse.newBuilder();
    snapshot
        .cluster()
        .filter(cluster ->
            ListFilters.all(
                filters.getNamesList(),
                filters.getNamePrefixesList(),
                filters.getIdPrefixesList(),
                filters.getLabelsMap(),
                cluster.id(),
                cluster.object().getSpec().getAnnotations()))
        .ifPresent(cluster -> response.addClusters(redacted(cluster)));
    if (request.getOmitJoinTokens()) {
      response
          .getClustersBuilderList()
          .forEach(cluster -> cluster.getRootCaBuilder().clearJoinTokens());
    }
    return response.build();
  }

  private static Optional<Cluster> find(Snapshot snapshot, String id) {
    return snapshot.cluster().filter(cluster -> cluster.id().equals(id));
  }

  /** Copies only the fields that clients may see, so that new fields are hidden by default. */
  private static docker.swarmkit.v1.Cluster redacted(Cluster cluster) {
    docker.swarmkit.v1.Cluster whole = ToWire.cluster(cluster);
    docker.swarmkit.v1.Cluster.Builder shown =
        docker.swarmkit.v1.Cluster.newBuilder()
            .setId(whole.getId())
            .setMeta(whole.getMeta())
            .setSpec(whole.getSpec())
            .setRootCa(redacted(whole.getRootCa()))
            .putAllBlacklistedCertificates(whole.getBlacklistedCertificatesMap())
            .setFips(whole.getFips())
            .addAllDefaultAddressPool(whole.getDefaultAddressPoolList())
            .setSubnetSize(whole.getSubnetSize())
            .setFeatureLevel(cluster.featureLevel())
            .setFeatureLevelMax(whole.getFeatureLevelMax())
            .setVXLANUDPPort(
                whole.getVXLANUDPPort() == 0 ? VXLAN_PORT_DEFAULT : whole.getVXLANUDPPort());
    if (whole.getSpec().hasCaConfig()) {
      // If a client sent the certificate back without its key, that would request a new root CA.
      CAConfig.Builder ca = shown.getSpecBuilder().getCaConfigBuilder();
      ca.clearSigningCaKey().clearSigningCaCert();
    }
    if (whole.getDefaultAddressPoolCount() == 0) {
      shown
          .addAllDefaultAddressPool(NetworkPlan.POOL_DEFAULT)
          .setSubnetSize(NetworkPlan.SUBNET_BITS_DEFAULT);
    }
    return shown.build();
  }

  private static RootCA redacted(RootCA root) {
    RootCA.Builder shown = root.toBuilder().clearCaKey();
    if (root.hasRootRotation()) {
      shown.getRootRotationBuilder().clearCaKey();
    }
    return shown.build();
  }
}
