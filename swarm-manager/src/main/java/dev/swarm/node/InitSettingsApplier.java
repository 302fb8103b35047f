package dev.swarm.node;

import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.cluster.ClusterControl;
import dev.swarm.core.pki.Validity;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.host.net.HostNetworks;
import dev.swarm.manager.ca.ClusterBootstrap;
import dev.swarm.worker.api.InvalidRequestException;
import docker.swarmkit.v1.ClusterSpec;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Optional;

/**
 * Validates the options of {@code swarm init}, such as autolock, and applies them to a cluster
 * spec.
 */
record InitSettingsApplier(InitRequest request) {
  /**
   * Returns {@code before} with the request's settings applied.
   *
   * @throws InvalidRequestException if the result is invalid
   */
  ClusterSpec spec(ClusterSpec before) {
    ClusterSpec asked = request.settings().apply(before);
    if (!asked.getCaConfig().getSigningCaCert().isEmpty()
        || !asked.getCaConfig().getSigningCaKey().isEmpty()) {
      throw new InvalidRequestException(
          "cannot initialize a swarm with a supplied root CA: initialize the swarm without one,"
              + " then replace the generated root CA with \"docker swarm ca --rotate\"");
    }
    // Clients always send the autolock flag, so false must not turn it off in a forced cluster.
    boolean locked =
        request.autoLock()
            || asked.getEncryptionConfig().getAutoLockManagers()
            || before.getEncryptionConfig().getAutoLockManagers();
    ClusterSpec.Builder spec = asked.toBuilder();
    if (locked) {
      spec.getEncryptionConfigBuilder().setAutoLockManagers(true);
    }
    ClusterSpec made = spec.build();
    Optional<Rejection> refusal = ClusterControl.refusalOf(made);
    if (refusal.isPresent()) {
      throw new InvalidRequestException(refusal.get().message());
    }
    return made;
  }

  /** Decides on encryption after the request's settings, which may have replaced all labels. */
  private ClusterSpec initialSpec(String dataPathAddress) {
    ClusterSpec spec = spec(ClusterBootstrap.defaultSpec());
    return DataPathEncryption.of(spec).isEmpty()
            && ClusterFeature.DATA_PATH_ENCRYPTION.isIn(FeatureLevel.known())
        ? DataPathEncryption.defaultFor(dataPathAddress).applyTo(spec)
        : spec;
  }

  ClusterBootstrap bootstrap(
      String dataPathAddress,
      Optional<Validity> certificateValidity,
      IdSource ids,
      SecureRandom random,
      Instant now) {
    ClusterSpec spec = initialSpec(dataPathAddress);
    ClusterBootstrap cluster =
        certificateValidity
            .map(validity ->
                ClusterBootstrap.create(spec, request.availability(), validity, ids, random, now))
            .orElseGet(
                () -> ClusterBootstrap.create(spec, request.availability(), ids, random, now));
    return cluster
        .withNetworks(request.defaultAddrPool(), request.subnetSize(), request.dataPathPort(), ids)
        .avoiding(HostNetworks.current(), ids);
  }
}
