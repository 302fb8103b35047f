# One service writes the files that all web replicas read.
services:
  assets:
    image: assets:0
    command: [serve]
    stop_grace_period: 90s
    volumes: ["assets:/assets"]
    deploy:
      labels: ["build=${BUILD:-0}"]
  web:
    volumes: ["assets:/assets:ro"]
volumes:
  assets:
