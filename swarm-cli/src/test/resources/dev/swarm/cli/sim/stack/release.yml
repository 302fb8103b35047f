# A Compose project's site without update settings, with the labels that 'compose up' gives it.
services:
  web:
    image: store:${TAG:-0}
    command: ["${WEB:-serve}"]
    ports: ["7200:80"]
    deploy:
      replicas: ${REPLICAS:-1}
      labels:
        build: "${TAG:-0}"
        dev.swarm.domain: store.test
        swarm.compose.project: store
        swarm.compose.defaults: order,rollback-order,failure-action
      resources:
        reservations:
          memory: ${MEMORY:-0}
