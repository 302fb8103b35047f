# Web replicas. The other files add to this stack. A command tells the simulated engine what a container does.
services:
  web:
    image: web:${TAG:-0}
    command: ["${WEB:-serve}"]
    depends_on:
      db: {condition: "${DB_CONDITION:-service_healthy}", required: false}
      api: {condition: service_healthy, required: false}
      migrate: {condition: service_completed_successfully, required: false}
    deploy:
      replicas: ${REPLICAS:-2}
      labels: ["build=${BUILD:-0}"]
      update_config:
        monitor: 1s
        order: ${ORDER:-stop-first}
        failure_action: ${ON_FAILURE:-pause}
