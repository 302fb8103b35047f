# Two services of a Compose project write a host path and a directory inside it.
services:
  uploads:
    image: uploads:${TAG:-0}
    command: [serve]
    stop_grace_period: 90s
    volumes: ["/srv/project:/data"]
    deploy: &deploy
      labels: ["build=${BUILD:-0}", swarm.compose.project=true]
      update_config: {monitor: 1s}
      placement:
        constraints: ["${PATH_NODE:-node.hostname!=none}"]
  thumbnails:
    image: thumbnails:0
    command: [serve]
    stop_grace_period: 90s
    volumes: ["/srv/project/thumbnails:/data"]
    deploy: *deploy
