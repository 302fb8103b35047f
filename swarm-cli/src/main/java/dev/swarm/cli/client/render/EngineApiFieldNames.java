package dev.swarm.cli.client.render;

import java.util.Set;

/**
 * Lists the field names of the Engine API's swarm objects, so that {@code --format} templates can
 * tell an omitted empty field from a misspelled one.
 */
final class EngineApiFieldNames {
  private static final Set<String> NAMES =
      Set.of(
          """
          ID Version Index CreatedAt UpdatedAt Name Labels Spec PreviousSpec Endpoint UpdateStatus
          ServiceStatus JobStatus TaskTemplate ContainerSpec PluginSpec NetworkAttachmentSpec
          ProcessSpec Runtime Resources Limits Reservations NanoCPUs MemoryBytes Pids
          GenericResources NamedResourceSpec DiscreteResourceSpec Kind Value SwapBytes
          MemorySwappiness RestartPolicy Condition Delay MaxAttempts Window Placement Constraints
          Preferences Spread SpreadDescriptor MaxReplicas Platforms Architecture OS Networks Target
          Aliases DriverOpts LogDriver Options ForceUpdate Image Command Args Hostname Env Dir User
          Groups Privileges CredentialSpec Config File Registry SELinuxContext Seccomp AppArmor
          NoNewPrivileges Init StopSignal TTY OpenStdin ReadOnly Mounts StopGracePeriod Healthcheck
          Test Interval Timeout Retries StartPeriod StartInterval Hosts DNSConfig Nameservers Search
          Secrets Configs SecretID SecretName ConfigID ConfigName UID GID Mode Isolation Sysctls
          CapabilityAdd CapabilityDrop Ulimits Hard Soft OomScoreAdj Type Source Consistency
          BindOptions VolumeOptions ImageOptions TmpfsOptions ClusterOptions Propagation
          NonRecursive ReadOnlyNonRecursive ReadOnlyForceRecursive CreateMountpoint NoCopy Subpath
          DriverConfig SizeBytes Replicated Global ReplicatedJob GlobalJob Replicas MaxConcurrent
          TotalCompletions UpdateConfig RollbackConfig Parallelism FailureAction Monitor
          MaxFailureRatio Order EndpointSpec Ports Protocol TargetPort PublishedPort PublishMode
          HostIP Canary Phase Slots StableSpecVersion CanaryFailure PausedOnRequest
          VirtualIPs NetworkID Addr State StartedAt CompletedAt Message RunningTasks DesiredTasks
          CompletedTasks JobIteration LastExecution Slot NodeID ServiceID Status Reason DesiredState
          NetworksAttachments Timestamp Err ContainerStatus ContainerID PID ExitCode PortStatus
          AssignedGenericResources Volumes Role Availability Description Platform Engine
          EngineVersion Plugins TLSInfo TrustRoot CertIssuerSubject CertIssuerPublicKey
          ManagerStatus Leader Reachability CSIInfo JoinTokens Worker Manager Orchestration
          TaskHistoryRetentionLimit Raft SnapshotInterval KeepOldSnapshots
          LogEntriesForSlowFollowers ElectionTick HeartbeatTick Dispatcher HeartbeatPeriod CAConfig
          NodeCertExpiry ExternalCAs URL CACert SigningCACert SigningCAKey ForceRotate TaskDefaults
          EncryptionConfig AutoLockManagers RootRotationInProgress DataPathPort DefaultAddrPool
          SubnetSize Attachment Network Addresses Self TLSStatus Data Driver Templating Id Created
          Scope EnableIPv4 EnableIPv6 IPAM IPRange Gateway Subnet AuxiliaryAddresses Internal Attachable
          Ingress ConfigFrom ConfigOnly Containers Peers Services VIP
          LocalLBIndex Tasks EndpointID EndpointIP Info IP Program FeatureLevel FeatureLevelMax
          ClusterVolume Group AccessMode Sharing MountVolume BlockVolume FsType MountFlags
          AccessibilityRequirements Requisite Preferred Segments CapacityRange RequiredBytes
          LimitBytes PublishStatus PublishContext CapacityBytes VolumeContext VolumeID
          AccessibleTopology PendingDelete Error DiskName InUseElsewhere
          """
              .split("\\s+"));

  private EngineApiFieldNames() {}

  static boolean known(String name) {
    return NAMES.contains(name);
  }
}
