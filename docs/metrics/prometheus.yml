# Finds a swarm's nodes and tasks. Run Prometheus as a service with the read-only socket.
global:
  scrape_interval: 15s
scrape_configs:
  # Each node's daemon, with --metrics-addr on port 9323.
  - job_name: swarm
    dockerswarm_sd_configs:
      - host: unix:///var/run/docker.sock
        role: nodes
        port: 9323
    relabel_configs:
      - source_labels: [__meta_dockerswarm_node_hostname]
        target_label: instance
  # Each task on the network "monitoring" whose service has the label prometheus.port.
  - job_name: tasks
    dockerswarm_sd_configs:
      - host: unix:///var/run/docker.sock
        role: tasks
        refresh_interval: 15s
        filters:
          - name: desired-state
            values: [running]
    relabel_configs:
      - source_labels: [__meta_dockerswarm_network_name, __meta_dockerswarm_service_label_prometheus_port]
        regex: monitoring;\d+
        action: keep
      - source_labels: [__address__, __meta_dockerswarm_service_label_prometheus_port]
        regex: (.+):\d+;(\d+)
        replacement: $1:$2
        target_label: __address__
      - source_labels: [__meta_dockerswarm_service_name]
        target_label: service
