package dev.swarm.core.auth.permission;

/**
 * The fields of responses that every user sees. Not among them are keys, tokens, the data of
 * configs, commands and arguments, registry credentials, and the options, mount flags and contexts
 * of drivers.
 */
final class VisibleFields {
  static final FieldList LIST =
      new FieldList(
          """
          Timestamp: seconds nanos; Duration: seconds nanos; BoolValue: value; Int64Value: value;
          Meta: version created_at updated_at; Version: index; Annotations: name labels;
          Driver: name; Platform: architecture os;
          WatchMessage: events version; WatchMessage.Event: action object old_object;
          Object: node service network task cluster secret config;

          GetClusterResponse: cluster; ListClustersResponse: clusters set_aside;
          Cluster: id meta spec root_ca fips defaultAddressPool subnetSize VXLANUDPPort holds_still
            feature_level feature_level_max;
          ClusterSpec: annotations orchestration raft dispatcher ca_config task_defaults
            encryption_config;
          OrchestrationConfig: task_history_retention_limit; DispatcherConfig: heartbeat_period;
          RaftConfig: snapshot_interval keep_old_snapshots log_entries_for_slow_followers
            heartbeat_tick election_tick;
          CAConfig: node_cert_expiry force_rotate; TaskDefaults: log_driver;
          EncryptionConfig: auto_lock_managers;
          RootCA: ca_cert root_rotation; RootRotation: ca_cert;

          GetNodeResponse: node; ListNodesResponse: nodes;
          Node: id meta spec description status manager_status certificate role attachments
            VXLANUDPPort;
          NodeSpec: annotations desired_role membership availability;
          NodeDescription: hostname platform resources engine tls_info fips data_path_addr program
            feature_level host_networks csi_info;
          NodeCSIInfo: plugin_name node_id max_volumes_per_node accessible_topology controller;
          EngineDescription: engine_version labels plugins volumes shared_mounts
            shared_bound_volumes;
          PluginDescription: type name;
          VolumeDescription: name driver type has_address;
          NodeTLSInfo: trust_root cert_issuer_subject cert_issuer_public_key;
          NodeStatus: state message addr; ManagerStatus: raft_id addr leader reachability;
          Certificate: role status certificate cn; IssuanceStatus: state;

          GetServiceResponse: service; ListServicesResponse: services;
          ListServiceStatusesResponse: statuses;
          ListServiceStatusesResponse.ServiceStatus: service_id desired_tasks running_tasks
            completed_tasks;
          Service: id meta spec spec_version previous_spec previous_spec_version endpoint
            update_status job_status pending_delete;
          ServiceSpec: annotations task replicated global replicated_job global_job update rollback
            networks endpoint;
          ReplicatedService: replicas; ReplicatedJob: max_concurrent total_completions;
          UpdateConfig: parallelism delay failure_action monitor max_failure_ratio order;
          UpdateStatus: state started_at completed_at message canary paused_on_request
            canary_failure;
          Canary: phase slots stable_spec_version;
          JobStatus: job_iteration last_execution;
          ListRunsResponse: runs next_at suspended;
          JobRun: number state scheduled_at started_at ended_at times message attempts retried;
          Endpoint: spec ports virtual_ips; Endpoint.VirtualIP: network_id addr;
          EndpointSpec: mode ports;
          PortConfig: name protocol target_port published_port publish_mode host_ip;
          TaskSpec: attachment container generic resources restart placement log_driver networks
            force_update;
          NetworkAttachmentSpec: container_id; GenericRuntimeSpec: kind secrets configs;
          ResourceRequirements: limits reservations swap_bytes memory_swappiness;
          Resources: nano_cpus memory_bytes generic;
          GenericResource: named_resource_spec discrete_resource_spec;
          NamedGenericResource: kind value; DiscreteGenericResource: kind value;
          RestartPolicy: condition delay max_attempts window;
          Placement: constraints preferences platforms max_replicas;
          PlacementPreference: spread; SpreadOver: spread_descriptor;
          NetworkAttachmentConfig: target aliases addresses;
          ContainerSpec: image labels hostname env dir user groups init tty open_stdin read_only
            stop_signal mounts stop_grace_period secrets configs hosts dns_config healthcheck
            isolation pidsLimit sysctls capability_add capability_drop ulimits oom_score_adj;
          ContainerSpec.DNSConfig: nameservers search options; ContainerSpec.Ulimit: name soft hard;
          HealthConfig: interval timeout retries start_period start_interval;
          Mount: type source target readonly volume_options;
          Mount.VolumeOptions: nocopy labels driver_config subpath;
          SecretReference: secret_id secret_name file; ConfigReference: config_id config_name file;
          FileTarget: name uid gid mode;

          GetTaskResponse: task; ListTasksResponse: tasks;
          Task: id meta spec spec_version service_id slot node_id annotations service_annotations
            status desired_state networks endpoint log_driver assigned_generic_resources
            job_iteration reason volumes;
          VolumeAttachment: id source target;
          TaskStatus: timestamp state message err container port_status;
          ContainerStatus: container_id pid exit_code; PortStatus: ports;
          NetworkAttachment: network addresses aliases;

          GetNetworkResponse: network addresses_in_use addresses_available;
          ListNetworksResponse: networks; Network: id meta spec driver_state ipam pending_delete;
          NetworkSpec: annotations driver_config ipv6_enabled internal ipam attachable ingress
            network;
          IPAMOptions: driver configs; IPAMConfig: family subnet range gateway reserved;

          GetSecretResponse: secret; ListSecretsResponse: secrets;
          GetConfigResponse: config; ListConfigsResponse: configs;
          Secret: id meta spec internal data_version; SecretSpec: annotations templating driver;
          Config: id meta spec data_version; ConfigSpec: annotations templating;
          DataVersion: number superseded prunable revoked application_version;

          GetVolumeResponse: volume;
          Volume: id meta spec publish_status volume_info pending_delete error services
            in_use_elsewhere;
          VolumeSpec: annotations group driver access_mode secrets AccessibilityRequirements
            capacity_range availability disk_name;
          VolumeAccessMode: scope sharing block mount; VolumeAccessMode.MountVolume: fs_type;
          VolumeSecret: key secret; CapacityRange: required_bytes limit_bytes;
          TopologyRequirement: requisite preferred; Topology: segments;
          VolumeInfo: capacity_bytes volume_id accessible_topology;
          VolumePublishStatus: node_id state message;

          ListRevisionsResponse: revisions previous;
          RevisionSummary: number created_at cause status restored current description changes
            services user interruption;
          RevisionSummary.Service: name image secrets configs differences;
          DeployStatus: deployment progress submitted services; Progress: state message;
          Deployment: stack id state started_at start_version rollback_on_failure timeout timed_from
            done pending failures warnings baseline revision cancelled;
          DeployStep: kind name goal successor action id version since spec_version;
          ServiceProgress: service_id name goal progress job done total active active_max replicas
            obstacles blocked stable_in exited crash_loop rollback rollback_cause warnings task_ids
            advice global held awaits_user rollout replaced healthy fails_in starting_writer;
          ServiceRollout: id outcome;
          ServiceProgress.Replica: label state stopping error failures;
          ListMovesResponse: remaining active failures;
          TaskMove: service_id task_id name from_node to_node status;

          Prediction: fits incomplete incomplete_reason errors changes pending volumes_left quorum
            losses warnings unlisted_pending_services effects unlisted_effects;
          Effect: kind subject from_node to_node text harmful;
          RejectedObject: kind name message; NodeLoss: node prediction;
          TaskChange: service task task_id kind from_node to_node;
          PendingTask: service task task_id node reason already_pending global;
          VolumeLeft: service task node volumes lost;
          PredictedQuorum: managers reachable needed survives;
          DrainStatus: node_id hostname draining complete warnings started_at deadline tasks
            volume_moves volume_errors;
          DrainedTask: task_id service_id name state done forced destination message;
          ListEventsResponse: events cursor;
          HistoryEvent: id kind object stack user message count time first_time task_id node
            exit_code out_of_memory problem open sequence position;
          ListProblemsResponse: problems advice;
          Problem: kind object severity since summary remedy caused_by start_unknown;
          StateReport: services stacks nodes problems advice incomplete;
          ObjectState: id name state reasons problems running_tasks desired_tasks running_images
            unreachable_tasks;
          ActionableProblem: problem actions; RemedyAction: kind target;
          MaintenanceStatus: state started_at options nodes current message warnings;
          MaintenanceStatus.Entry: id name phase;
          MaintenanceOptions: reboot allow_quorum_loss allow_pending drain_deadline timeout monitor;

          StatsReport: at nodes services tasks; ResourceAmount: nano_cpus memory_bytes;
          NodeStats: id name status message tasks sampled_tasks usage reserved capacity host_memory
            paths;
          HostMemory: total_bytes available_bytes;
          ServiceStats: id name tasks sampled_tasks usage reserved limit;
          TaskStats: id name service_id node_id usage health;
          ImageReport: images warnings; PushedImageList: images;
          PushedImageInfo: stack reference platform size_bytes pushed_at current kept_for copies;
          NodeImage: id names size_bytes pulled in_use last_used_at node_id node_name kept_for;
          ListVolumesResponse: copies warnings compose_containers project machines host_paths
            holds_names now volumes;
          HostPathState: stack path uses contents stale_nodes groups former_node_ids;
          HostPathGroup: services node_ids;
          HostPathUse: service node_id constraints job converted;
          ProjectVolumeList: entries; ProjectVolume: name kind;
          ProjectState: stack directory images volumes; KeptImage: service tag image platforms;
          ProjectDirectory: node_id path sources former_node_ids;
          ProjectDirectory.Source: name path file;
          ComposeContainer: name node_name service running binds networks id volumes never_started;
          VolumeCopy: name node_id node_name state driver services in_use size_bytes data_left_on conflicts_with
            unique_writes move kind other_owner notes;
          VolumeMove: id name source_node_id source_node_name destination_node_id
            destination_node_name state ended message sent_bytes total_bytes started_at;
          BackupStatus: settings next_at backups volumes not_covered operation;
          BackupSettings: repository schedule time_zone keep_daily keep_weekly keep_monthly
            pause_limit image project_paths;
          BackupSummary: taken_at volumes failed_volumes size_bytes added_bytes;
          VolumeBackup: name node_id node_name mode snapshot taken_at paused error
            lacks_earlier_data;
          ResticSnapshot: id files directories size_bytes disk_bytes added_bytes;
          BackupOperation: id kind phase started_at ended_at message notes incomplete;
          ProxyStatus: settings service_id updating error domains reset_settings;
          ProxySettings: acme_directory image trusted_proxies proxy_protocol health_path metrics;
          DomainStatus: name backends state error expires_at next_order_at certificate_secret current
            maintenance routes_pending;
          MaintenancePage: domain message stack unused_since;
          DomainBackend: path service port password allow forward_auth redirect redirect_pending stopped
            options;
          ListStacksResponse: stacks;
          StackSummary: name state reasons sites deployed_at deploy_state rollback volumes
            backed_up_at backup_failed unsaved_data;
          GetCallerResponse: user engine_api grpc; UserSpec: name role stacks networks secrets configs volumes settings
            delete_volumes;
          """);

  private VisibleFields() {}
}
