services:
  migrate:
    image: migrate:${TAG:-0}
    command: ["${MIGRATE:-finish}"]
    depends_on:
      db: {condition: service_healthy, required: false}
    deploy:
      mode: replicated-job
      labels: ["build=${BUILD:-0}"]
      restart_policy: {condition: none}
