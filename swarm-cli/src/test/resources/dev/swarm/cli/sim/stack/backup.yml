services:
  backup:
    image: backup:0
    command: [finish]
    volumes: ["data:/data:ro"]
    deploy:
      mode: replicated-job
      labels: ["build=${BUILD:-0}", "dev.swarm.schedule=* * * * *"]
      restart_policy: {condition: on-failure, max_attempts: 2}
volumes:
  data:
