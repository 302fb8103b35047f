package dev.swarm.core.loop.adopt;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.swarm.core.auth.permission.FieldList;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Classifies every field of Docker's stored objects by what an adoption does with it. */
final class StoredFields {
  /** Numbers from here on are this project's extensions, which Docker does not store. */
  private static final int FIRST_EXTENSION = 10_000;

  /** Fields that managers or nodes act on or show. Their own fields are classified as well. */
  private static final FieldList USED =
      new FieldList(
          """
          Meta: version created_at updated_at; Version: index; Annotations: name labels;
          Driver: name options; Platform: architecture os;
          Resources: nano_cpus memory_bytes generic;
          GenericResource: named_resource_spec discrete_resource_spec;
          NamedGenericResource: kind value; DiscreteGenericResource: kind value;

          Cluster: id meta spec root_ca network_bootstrap_keys encryption_key_lamport_clock
            blacklisted_certificates unlock_keys defaultAddressPool subnetSize VXLANUDPPort;
          ClusterSpec: annotations orchestration raft dispatcher ca_config task_defaults
            encryption_config;
          OrchestrationConfig: task_history_retention_limit;
          RaftConfig: snapshot_interval keep_old_snapshots; DispatcherConfig: heartbeat_period;
          CAConfig: node_cert_expiry external_cas force_rotate; ExternalCA: protocol url ca_cert;
          TaskDefaults: log_driver; EncryptionConfig: auto_lock_managers;
          RootCA: ca_key ca_cert join_tokens last_forced_rotation; JoinTokens: worker manager;
          EncryptionKey: subsystem algorithm key lamport_time; BlacklistedCertificate: expiry;

          Node: id meta spec description status certificate role attachments;
          NodeSpec: annotations desired_role membership availability;
          NodeDescription: hostname platform resources engine tls_info;
          EngineDescription: engine_version labels plugins; PluginDescription: type name;
          NodeTLSInfo: trust_root cert_issuer_subject cert_issuer_public_key;
          NodeStatus: state message addr; Certificate: role csr status certificate cn;
          IssuanceStatus: state err; NetworkAttachment: addresses;

          Service: id meta spec spec_version previous_spec endpoint update_status job_status
            pending_delete;
          ServiceSpec: annotations task replicated global replicated_job global_job update rollback
            networks endpoint;
          ReplicatedService: replicas; ReplicatedJob: max_concurrent total_completions;
          UpdateConfig: parallelism delay failure_action monitor max_failure_ratio order;
          UpdateStatus: state started_at completed_at message;
          JobStatus: job_iteration last_execution;
          EndpointSpec: mode ports; Endpoint: spec ports virtual_ips;
          Endpoint.VirtualIP: network_id addr;
          PortConfig: name protocol target_port published_port publish_mode;

          TaskSpec: attachment container generic resources restart placement log_driver networks
            force_update;
          NetworkAttachmentSpec: container_id; GenericRuntimeSpec: kind payload;
          ResourceRequirements: limits reservations swap_bytes memory_swappiness;
          RestartPolicy: condition delay max_attempts window;
          Placement: constraints preferences platforms max_replicas; PlacementPreference: spread;
          SpreadOver: spread_descriptor;
          NetworkAttachmentConfig: target aliases driver_attachment_opts;

          ContainerSpec: image labels command args hostname env dir user groups privileges init tty
            open_stdin read_only stop_signal mounts stop_grace_period pull_options secrets configs
            hosts dns_config healthcheck isolation pidsLimit sysctls capability_add capability_drop
            ulimits oom_score_adj;
          ContainerSpec.PullOptions: registry_auth; ContainerSpec.Ulimit: name soft hard;
          ContainerSpec.DNSConfig: nameservers search options;
          HealthConfig: test interval timeout retries start_period start_interval;
          Privileges: credential_spec selinux_context seccomp apparmor no_new_privileges;
          Privileges.CredentialSpec: file registry config;
          Privileges.SELinuxContext: disable user role type level;
          Privileges.SeccompOpts: mode profile; Privileges.AppArmorOpts: mode;
          Mount: type source target readonly consistency bind_options volume_options tmpfs_options;
          Mount.BindOptions: propagation nonrecursive createmountpoint readonlynonrecursive
            readonlyforcerecursive;
          Mount.VolumeOptions: nocopy labels driver_config subpath;
          Mount.TmpfsOptions: size_bytes mode options;
          SecretReference: secret_id secret_name file;
          ConfigReference: config_id config_name file runtime; FileTarget: name uid gid mode;

          Task: id meta spec_version service_id slot node_id status desired_state networks
            assigned_generic_resources job_iteration;
          TaskStatus: timestamp state message err container port_status applied_at;
          ContainerStatus: container_id pid exit_code; PortStatus: ports;

          Network: id meta spec driver_state ipam pending_delete;
          NetworkSpec: annotations driver_config ipv6_enabled internal ipam attachable ingress network;
          IPAMOptions: driver configs; IPAMConfig: family subnet range gateway reserved;

          Secret: id meta spec; SecretSpec: annotations data templating driver;
          Config: id meta spec; ConfigSpec: annotations data templating
          """);

  /** Copies of other fields, and records of Docker's managers that hold no setting. */
  private static final FieldList DERIVED =
      new FieldList(
          """
          CAConfig: signing_ca_cert signing_ca_key; RootCA: ca_cert_hash;
          Node: manager_status attachment VXLANUDPPort; Service: previous_spec_version;
          Task: spec service_annotations endpoint log_driver volumes; TaskStatus: applied_by;
          NetworkAttachment: network aliases driver_attachment_opts
          """);

  /** Fields for which {@link AdoptionBlockers} has a blocker of its own. */
  private static final FieldList REJECTED = new FieldList("Cluster: fips; RootCA: root_rotation");

  private static final String NO_EFFECT = "has no effect in Docker either";
  private static final String OWN_RAFT = "has no effect on Swarm's Raft implementation";

  /** Keyed by a field, or by a field and one of its own fields if the type has other uses. */
  private static final Map<String, Ignored> IGNORED =
      Map.ofEntries(
          blocker(
              "TaskSpec.resource_references",
              "is not supported, so tasks would lack these secrets and configs"),
          blocker(
              "NetworkAttachmentConfig.addresses",
              "is not supported, so new tasks would get other addresses"),
          warning("RaftConfig.log_entries_for_slow_followers", OWN_RAFT, 500L),
          warning("RaftConfig.heartbeat_tick", OWN_RAFT, 1),
          warning("RaftConfig.election_tick", OWN_RAFT, 3, 10),
          warning("NodeDescription.fips", "has no equivalent in the Swarm daemon"),
          warning("NodeDescription.csi_info", "has no effect, because CSI is not supported"),
          warning("Annotations.indices", "cannot be queried"),
          warning("Task.annotations", "is not imported"),
          warning("ClusterSpec.acceptance_policy", NO_EFFECT),
          warning("ExternalCA.options", NO_EFFECT),
          warning("ResourceRequirements.limits.generic", NO_EFFECT),
          warning("SecretSpec.templating.options", NO_EFFECT),
          warning("ConfigSpec.templating.options", NO_EFFECT),
          warning("Secret.internal", "is set only in a task's copy of a secret"),
          warning("Network.extra", NO_EFFECT));

  /**
   * A field that Swarm does not act on.
   *
   * @param blocks whether ignoring the field breaks or weakens something
   * @param effect completes the sentence "the field ..."
   * @param defaults the values that Docker sets by itself
   */
  record Ignored(boolean blocks, String effect, Set<Object> defaults) {
    /** Docker also stores some unset fields as empty messages. */
    boolean isSetTo(Object value) {
      return !defaults.contains(value)
          && !(value instanceof Message message && message.getSerializedSize() == 0);
    }
  }

  private StoredFields() {}

  private static Map.Entry<String, Ignored> blocker(String field, String effect) {
    return Map.entry(field, new Ignored(true, effect, Set.of()));
  }

  private static Map.Entry<String, Ignored> warning(
      String field, String effect, Object... defaults) {
    return Map.entry(field, new Ignored(false, effect, Set.of(defaults)));
  }

  static boolean isUsed(FieldDescriptor field) {
    Descriptor type = field.getContainingType();
    return type.getFile().getPackage().equals("google.protobuf")
        || type.getOptions().getMapEntry()
        || USED.has(field);
  }

  /** Whether neither the field nor its content needs a finding from this table. */
  static boolean isSkipped(FieldDescriptor field) {
    return field.getNumber() >= FIRST_EXTENSION || DERIVED.has(field) || REJECTED.has(field);
  }

  /**
   * Returns the rule for an ignored field. It takes precedence over {@link #isUsed}.
   *
   * @param parent the field that contains {@code field}; null for a field of a stored object
   */
  static Optional<Ignored> ignored(@Nullable FieldDescriptor parent, FieldDescriptor field) {
    return Optional.ofNullable(IGNORED.get(name(field)))
        .or(() ->
            Optional.ofNullable(parent)
                .map(outer -> IGNORED.get(name(outer) + "." + field.getName())));
  }

  private static String name(FieldDescriptor field) {
    return FieldList.name(field.getContainingType()) + "." + field.getName();
  }
}
