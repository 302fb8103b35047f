services:
  api:
    image: api:${TAG:-0}
    command: ["${API:-serve}"]
    deploy:
      replicas: 2
      labels: ["build=${BUILD:-0}", "dev.swarm.update-canary=${CANARIES:-0}"]
      update_config:
        monitor: 1s
        failure_action: ${ON_FAILURE:-pause}
