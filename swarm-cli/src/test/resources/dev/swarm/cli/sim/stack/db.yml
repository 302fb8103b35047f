services:
  db:
    image: db:${DB_TAG:-0}
    command: [serve]
    stop_grace_period: 90s
    volumes: ["data:/data"]
    secrets: [password]
    deploy:
      labels: ["build=${BUILD:-0}"]
      update_config: {monitor: 1s}
      placement:
        constraints: ["node.hostname${DB_NODE:-!=none}"]
volumes:
  data:
secrets:
  password:
    file: password-${PASSWORD:-1}.txt
