# Traefik in front of a web service, and Postgres. On a manager, with web-site.conf beside this file:
#
#   openssl rand -hex 24 | swarm secret create db_password -
#   swarm node update --label-add db=true NODE     # the node that keeps the database
#   swarm stack deploy -c web-stack.yml shop
#
# The site is then served on port 80 of every node.
version: "3.8"

services:
  proxy:
    image: traefik:v3.7
    command:
      - --entrypoints.web.address=:80
      - --providers.swarm.exposedByDefault=false
      - --providers.swarm.network=proxy
      - --providers.swarm.refreshSeconds=5
    ports:
      - "80:80"
    volumes:
      # Traefik discovers services through this socket.
      - /var/run/docker.sock:/var/run/docker.sock:ro
    networks: [proxy]
    deploy:
      labels:
        # Limits the socket to reading, and makes it work on workers. Without this label,
        # the socket gives full control of the node, even when it is mounted with :ro.
        dev.swarm.socket: read-only

  web:
    # Replace this image with your application. It reaches Postgres at db:5432.
    image: nginx:stable
    networks: [proxy, backend]
    configs:
      - source: site
        target: /etc/nginx/conf.d/default.conf
    healthcheck:
      test: [CMD, curl, -fsS, -o, /dev/null, "http://127.0.0.1/"]
      interval: 3s
      timeout: 10s
      retries: 5
    # nginx finishes open requests on this signal.
    stop_signal: SIGQUIT
    deploy:
      replicas: 3
      update_config:
        order: start-first
        failure_action: rollback
      labels:
        traefik.enable: "true"
        traefik.http.routers.web.rule: PathPrefix(`/`)
        traefik.http.routers.web.middlewares: retry
        traefik.http.middlewares.retry.retry.attempts: "3"
        traefik.http.services.web.loadbalancer.server.port: "80"
        # Use the service's virtual IP. The swarm removes a task from it before stopping the task,
        # while Traefik would notice only at its next refresh.
        traefik.swarm.lbswarm: "true"

  db:
    image: postgres:15
    environment:
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    secrets: [db_password]
    volumes:
      - db-data:/var/lib/postgresql/data
    networks: [backend]
    healthcheck:
      test: [CMD, pg_isready, -h, 127.0.0.1, -U, postgres]
      interval: 5s
      timeout: 10s
      retries: 6
      # Crash recovery can take a while.
      start_period: 5m
    # Postgres shuts down cleanly on this signal, without waiting for idle clients.
    stop_signal: SIGINT
    stop_grace_period: 2m
    deploy:
      placement:
        # The database stays with its volume, which can move to any node with this label.
        constraints: [node.labels.db == true]

networks:
  proxy:
    # Traefik selects the network by its full name, so it must not get the stack's prefix.
    name: proxy
  backend:

volumes:
  db-data:

configs:
  site:
    # After you edit this file, deploy again. Only the web service restarts.
    file: web-site.conf

secrets:
  db_password:
    external: true
