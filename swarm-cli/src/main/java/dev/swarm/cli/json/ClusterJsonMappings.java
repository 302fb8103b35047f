package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import docker.swarmkit.v1.CAConfig;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.DispatcherConfig;
import docker.swarmkit.v1.EncryptionConfig;
import docker.swarmkit.v1.ExternalCA;
import docker.swarmkit.v1.JoinTokens;
import docker.swarmkit.v1.OrchestrationConfig;
import docker.swarmkit.v1.RaftConfig;
import docker.swarmkit.v1.RootCA;
import docker.swarmkit.v1.TaskDefaults;
import java.io.IOException;
import java.io.InputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;

/** Maps the swarm's cluster object and its spec between protobuf and Engine API JSON. */
public final class ClusterJsonMappings {
  private static final ProtobufJsonMapping RAFT =
      ProtobufJsonMapping.of(RaftConfig.getDefaultInstance())
          .field("SnapshotInterval", "snapshot_interval")
          .always("KeepOldSnapshots", "keep_old_snapshots")
          .field("LogEntriesForSlowFollowers", "log_entries_for_slow_followers")
          .always("ElectionTick", "election_tick")
          .always("HeartbeatTick", "heartbeat_tick")
          .build();

  private static final ProtobufJsonMapping EXTERNAL_CA =
      ProtobufJsonMapping.of(ExternalCA.getDefaultInstance())
          .required("Protocol", "protocol")
          .always("URL", "url")
          .field("Options", "options")
          .always("CACert", "ca_cert", ScalarJsonConverter.TEXT)
          .build();

  private static final ProtobufJsonMapping CA_CONFIG =
      ProtobufJsonMapping.of(CAConfig.getDefaultInstance())
          .field("NodeCertExpiry", "node_cert_expiry")
          .field("ExternalCAs", "external_cas", EXTERNAL_CA)
          .secret("SigningCACert", "signing_ca_cert", ScalarJsonConverter.TEXT)
          .secret("SigningCAKey", "signing_ca_key", ScalarJsonConverter.TEXT)
          .field("ForceRotate", "force_rotate")
          .build();

  /** The spec in an init or update request, which is merged into the existing spec. */
  public static final ProtobufJsonMapping CLUSTER_SPEC =
      ProtobufJsonMapping.of(ClusterSpec.getDefaultInstance())
          .inline("annotations", CommonJsonMappings.ANNOTATIONS)
          .always(
              "Orchestration",
              "orchestration",
              ProtobufJsonMapping.of(OrchestrationConfig.getDefaultInstance())
                  .always("TaskHistoryRetentionLimit", "task_history_retention_limit")
                  .build())
          .always("Raft", "raft", RAFT)
          .always(
              "Dispatcher",
              "dispatcher",
              ProtobufJsonMapping.of(DispatcherConfig.getDefaultInstance())
                  .field("HeartbeatPeriod", "heartbeat_period")
                  .build())
          .always("CAConfig", "ca_config", CA_CONFIG)
          .always(
              "TaskDefaults",
              "task_defaults",
              ProtobufJsonMapping.of(TaskDefaults.getDefaultInstance())
                  .field("LogDriver", "log_driver", CommonJsonMappings.DRIVER)
                  .build())
          .always(
              "EncryptionConfig",
              "encryption_config",
              ProtobufJsonMapping.of(EncryptionConfig.getDefaultInstance())
                  .always("AutoLockManagers", "auto_lock_managers")
                  .build())
          .build();

  /** The spec as a client sends it: with the signing key, and with zeros, which a merge needs. */
  public static final ProtobufJsonMapping CLUSTER_REQUEST =
      CLUSTER_SPEC.alsoWriting((from, out) -> {
        var spec = (ClusterSpec) from;
        out.withObject("/Raft")
            .set(
                "SnapshotInterval",
                ScalarJsonConverter.UINT64.write(spec.getRaft().getSnapshotInterval()));
        out.withObject("/Dispatcher")
            .put(
                "HeartbeatPeriod",
                ApiTimeFormatter.nanos(spec.getDispatcher().getHeartbeatPeriod()));
        out.withObject("/CAConfig")
            .put("NodeCertExpiry", ApiTimeFormatter.nanos(spec.getCaConfig().getNodeCertExpiry()))
            .put("SigningCACert", spec.getCaConfig().getSigningCaCert().toStringUtf8())
            .put("SigningCAKey", spec.getCaConfig().getSigningCaKey().toStringUtf8());
      });

  private static final ProtobufJsonMapping TOKENS =
      ProtobufJsonMapping.of(JoinTokens.getDefaultInstance())
          .always("Worker", "worker")
          .always("Manager", "manager")
          .build();

  /** The cluster without its join tokens, as in {@code /info}; output only. */
  public static final ProtobufJsonMapping CLUSTER_INFO = info().build();

  /** The cluster with its join tokens, as in {@code /swarm}; output only. */
  public static final ProtobufJsonMapping SWARM =
      info()
          .written((from, out) ->
              out.set("JoinTokens", TOKENS.write(((Cluster) from).getRootCa().getJoinTokens())))
          .build();

  private ClusterJsonMappings() {}

  private static ProtobufJsonMapping.Builder info() {
    return ProtobufJsonMapping.of(Cluster.getDefaultInstance())
        .always("ID", "id")
        .inline("meta", CommonJsonMappings.META)
        .always("Spec", "spec", CLUSTER_SPEC)
        .written((from, out) -> rootState(((Cluster) from).getRootCa(), out))
        .always("DefaultAddrPool", "defaultAddressPool")
        .always("SubnetSize", "subnetSize")
        .always("DataPathPort", "VXLANUDPPort")
        .field("FeatureLevel", "feature_level")
        .field("FeatureLevelMax", "feature_level_max");
  }

  private static void rootState(RootCA root, ObjectNode out) {
    ObjectNode tls = out.putObject("TLSInfo");
    if (!root.getCaCert().isEmpty()) {
      tls.put("TrustRoot", root.getCaCert().toStringUtf8());
      issuer(root.hasRootRotation() ? root.getRootRotation().getCaCert() : root.getCaCert(), tls);
    }
    out.put("RootRotationInProgress", root.hasRootRotation());
  }

  /**
   * Adds the subject and public key of the root CA certificate {@code pem} to a {@code TLSInfo}
   * JSON object. Skips an invalid certificate.
   */
  private static void issuer(ByteString pem, ObjectNode tls) {
    try (InputStream in = pem.newInput()) {
      var root = (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      Base64.Encoder base64 = Base64.getEncoder();
      tls.put(
          "CertIssuerSubject", base64.encodeToString(root.getSubjectX500Principal().getEncoded()));
      tls.put("CertIssuerPublicKey", base64.encodeToString(root.getPublicKey().getEncoded()));
    } catch (CertificateException | IOException e) {
      tls.remove("CertIssuerSubject");
    }
  }
}
