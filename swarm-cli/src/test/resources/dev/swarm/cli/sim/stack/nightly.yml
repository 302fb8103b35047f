services:
  nightly:
    image: nightly:0
    command: [finish]
    volumes: ["data:/data:ro"]
    deploy:
      mode: replicated-job
      labels: ["build=${BUILD:-0}", "dev.swarm.schedule=0 3 * * *"]
volumes:
  data:
