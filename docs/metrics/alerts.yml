# Prometheus alert rules for a swarm. Scrape every manager under one job named "swarm".
# docs/operations/metrics.md describes the metrics.
groups:
  - name: swarm
    rules:
      - alert: SwarmNoQuorum
        expr: max(swarm_health_status{job="swarm"}) == 2 or absent(swarm_health_status{job="swarm"})
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: The swarm accepts no changes and replaces no failed tasks
          description: Run 'swarm health' on a manager; it names the daemons to start.
      - alert: SwarmNoLeader
        expr: sum(swarm_manager_leader{job="swarm"}) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The swarm has no leader
          description: Run 'swarm health' on a manager.
      - alert: SwarmNoSpareManager
        expr: max(swarm_health_managers{job="swarm"}) > 2 and max(swarm_health_managers_spare{job="swarm"}) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The swarm loses its quorum if one more manager fails
          description: Restart the unresponsive managers, or replace them.
      - alert: SwarmNodeDown
        expr: max(swarm_manager_nodes{job="swarm", state="down"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} nodes are down"
          description: "'swarm node ls' names them."
      - alert: SwarmTasksPending
        expr: max(swarm_health_tasks_pending{job="swarm"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} tasks cannot be scheduled"
          description: "'swarm health' gives the reason."
      - alert: SwarmServiceBelowReplicas
        expr: max(swarm_health_services_below_replicas{job="swarm"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} services stay below their replicas"
          description: "'swarm health' names them. Find the cause with 'swarm service ps --no-trunc'."
      - alert: SwarmServiceCrashLooping
        expr: max(swarm_health_services_crash_looping{job="swarm"}) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} services are in a crash loop"
          description: "'swarm health' names them. Check 'swarm service logs', then update or roll back."
      - alert: SwarmUpdatePaused
        expr: max(swarm_health_services_update_paused{job="swarm"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} services have a paused update or rollback"
          description: "'swarm health' names them. Fix the service with 'swarm service update', or run 'swarm service rollback'."
      - alert: SwarmVolumeDataMissing
        expr: max(swarm_health_volumes_unresolved{job="swarm"}) > 0
        labels:
          severity: critical
        annotations:
          summary: "Tasks started without their latest data on {{ $value }} volumes"
          description: "'swarm health' names them. Choose a copy with 'swarm volume resolve'."
      - alert: SwarmNodeNetworkFailed
        expr: max(swarm_health_nodes_network_failed{job="swarm"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} nodes cannot apply their network state"
          description: "'swarm health' names the nodes and errors. Fix the cause or drain the nodes."
      - alert: SwarmLegacyNetwork
        expr: max(swarm_health_nodes_legacy_network{job="swarm"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} nodes have a local bridge network in place of an overlay network"
          description: "'swarm health' names them. Drain each node, then activate it again."
      - alert: SwarmEngineDiskLow
        expr: max(swarm_health_nodes_low_disk{job="swarm"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} container engines are low on disk space"
          description: "'swarm health' names the nodes. Run 'swarm image prune', or enlarge the filesystem."
      - alert: SwarmTaskOutOfMemory
        expr: max(swarm_health_problem{job="swarm", kind="TaskOutOfMemory"}) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} services had a task killed for lack of memory"
          description: "'swarm events' names the tasks and their memory limits."
      - alert: SwarmHostMemoryLow
        expr: max(swarm_health_problem{job="swarm", kind="HostMemoryLow"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} hosts are short of memory"
          description: "'swarm health' names the nodes, and 'swarm stats --tasks' shows what their tasks use."
      - alert: SwarmOverlayPathFailed
        expr: max(swarm_health_problem{job="swarm", kind="OverlayPathFailed"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Overlay traffic fails between Ready nodes
          description: "'swarm health' names the nodes and gives the remedy."
      - alert: SwarmNodeIsolated
        expr: max(swarm_health_problem{job="swarm", kind="NodeIsolated"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} nodes get no overlay traffic"
          description: "They cannot encrypt, or have a public address. 'swarm health' names the nodes and gives the remedy."
      - alert: SwarmCommitsSlow
        expr: histogram_quantile(0.99, sum by (le) (rate(swarm_raft_transaction_latency_seconds_bucket{job="swarm"}[5m]))) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The 99th percentile of Raft commit time is above 0.5 s
          description: Check for a slow disk or network between the managers.
      - alert: SwarmSetAside
        expr: max(swarm_manager_set_aside{job="swarm"}) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} objects are quarantined after an internal error"
          description: Please report this with the leader's daemon log.
      - alert: SwarmCertificateNotRenewed
        expr: min(swarm_health_certificate_left_seconds{job="swarm"}) < 7 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: A node's certificate expires within a week and was not renewed
          description: "'swarm health' names the node. Lower the threshold if --cert-expiry is short."
      - alert: SwarmClockSkew
        expr: max(swarm_health_clock_skew_seconds{job="swarm"}) > 2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A node's clock is {{ $value | humanizeDuration }} off the leader's
          description: "'swarm health' names the node."
      - alert: SwarmManagerDiskFull
        expr: min(swarm_health_disk_free_bytes{job="swarm"}) < 512 * 1024 * 1024
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "A manager has {{ $value | humanize1024 }}B left for its Raft log"
          description: A manager that cannot write stops.
      - alert: SwarmBackupOrJobFailed
        expr: max by (kind) (swarm_health_problem{job="swarm", kind=~"BackupOld|BackupFailed|BackupDamaged|BackupIncomplete|VolumeBackupFailed|RunFailed|RunMissed"}) > 0
        labels:
          severity: warning
        annotations:
          summary: "The swarm reports {{ $labels.kind }}"
          description: "'swarm health' gives the remedy."
      - alert: SwarmDomainFailed
        expr: max by (kind) (swarm_health_problem{job="swarm", kind=~"DomainFailed|DomainCertificateExpiring|ProxyOutdated|RouteExposed"}) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The swarm reports {{ $labels.kind }}"
          description: "'swarm health' gives the remedy."
