# shellcheck shell=bash disable=SC2154 # record-data sets the variables
# The part of record-data that records a swarm of one node. Backups in a repository need a manager
# with an engine, and a swarm whose volumes are all reachable.

# The swarm stores absolute host paths, so they start with a link that RecordedHostPaths also creates.
host=/tmp/swarm-recorded-host

start_servers() {
  mkdir -p "$dir/store/bucket"
  background store rclone serve s3 "$dir/store" --addr 127.0.0.1:23789 --config /dev/null \
    --cache-dir "$dir/input/cache" --auth-key store-user,store-secret
  self_sign ca IP:127.0.0.1
  jq -n --arg file "$dir/input/ca" '{pebble: {listenAddress: "127.0.0.1:23788",
    certificate: ($file + ".crt"), privateKey: ($file + ".key")}}' >"$dir/input/pebble.json"
  PEBBLE_VA_NOSLEEP=1 PEBBLE_VA_ALWAYS_VALID=1 PEBBLE_WFE_NONCEREJECT=0 \
    background pebble pebble -config "$dir/input/pebble.json" -dnsserver 127.0.0.1:23787
}

self_sign() {
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj "/CN=$1" \
    -addext "subjectAltName=$2" -keyout "$dir/input/$1.key" -out "$dir/input/$1.crt" 2>/dev/null
}

# "issued.example" gets a certificate from the CA, and "supplied.example" one from two secrets. The
# proxy ends without tasks, so that a test's manager contacts neither the CA nor the domains.
create_domains() {
  swarm manager network create -d overlay front
  post swarm/proxy/enable "$(jq -n --rawfile ca "$dir/input/ca.crt" \
    '{Email: "ops@swarm.example", AcmeDirectory: "https://127.0.0.1:23788/dir", AcmeCa: $ca}')"
  swarm manager service update -d --no-resolve-image --publish-rm 80 --publish-rm 443 \
    --no-healthcheck swarm-proxy
  await_running swarm-proxy 1 manager
  self_sign site DNS:supplied.example
  swarm manager secret create site-chain "$dir/input/site.crt"
  swarm manager secret create site-key "$dir/input/site.key"
  create front --replicas 0 --network front --domain issued.example:8000 \
    --domain supplied.example/api:9000 --no-resolve-image app:1
  post swarm/proxy/certificate \
    '{"Domain": "supplied.example", "CertificateSecret": "site-chain", "KeySecret": "site-key"}'
  cp "$dir/input/site.crt" "$dir/supplied.crt"
  await holds services/swarm-proxy '.Spec.TaskTemplate.ContainerSpec.Secrets | length == 2'
  swarm manager service update -d --no-resolve-image --constraint-add node.hostname==none swarm-proxy
  await holds configs 'length == 1'
  api manager configs | jq -er '.[0].Spec.Data | @base64d | scan("\\.([\\w-]{43})\"")[0]' \
    >"$dir/acme-thumbprint"
}

# "www.wild.example" gets its certificate from a wildcard.
create_route_options() {
  post swarm/proxy/update \
    '{"Settings": {"TrustedProxies": ["192.0.2.0/24"], "ProxyProtocol": true, "HealthPath": "/balancer"}}'
  self_sign wild 'DNS:*.wild.example'
  swarm manager secret create wild-chain "$dir/input/wild.crt"
  swarm manager secret create wild-key "$dir/input/wild.key"
  post swarm/proxy/certificate \
    '{"Domain": "*.wild.example", "CertificateSecret": "wild-chain", "KeySecret": "wild-key"}'
  # shellcheck disable=SC2016 # a bcrypt hash
  printf 'ann:$2y$05$%053d\n' 0 | swarm manager secret create staff -
  local options=(
    access-log=true allow=198.51.100.0/24 basic-auth@www.wild.example/admin=staff compress=true
    header.X-Recorded=recorded-value protocol=h2c redirect=www.wild.example strip-prefix=true
  )
  create portal --replicas 0 --network front --secret staff --domain www.wild.example:8000 \
    --domain www.wild.example/admin:8000 --domain was.wild.example:8000 \
    "${options[@]/#/--label=dev.swarm.domain.}" --no-resolve-image app:1
  await holds configs 'length == 1 and (.[0].Spec.Data | @base64d | contains("recorded-value"))'
}

# The route of "tenants" is a wildcard, with sticky sessions and single sign-on.
create_wildcard_route() {
  create login --replicas 0 --network front --no-resolve-image app:1
  local options=(cors-preflight=true forward-auth=login:9091/recorded-auth sticky=true)
  create tenants --replicas 0 --network front --domain '*.wild.example:8000' \
    "${options[@]/#/--label=dev.swarm.domain.}" --no-resolve-image app:1
  await holds configs 'length == 1 and (.[0].Spec.Data | @base64d | contains("recorded-auth"))'
}

# run_java SOURCE ARGUMENT...: runs a program with the release's libraries.
run_java() {
  local lib=${program%/bin/*}/lib
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED \
    -cp "$lib/daemon/*:$lib/client/*" "$here/$1" "${@:2}"
}

# Version 2 of an application has replaced version 1, and no copy is left.
create_versioned_declarations() {
  for version in 1 2; do
    background "copy-$version" run_java DeclareVersion.java $version "$dir/input/copy-$version" \
      "$(api manager swarm | jq -r .JoinTokens.Manager)" "$address"
    await api manager nodes/copy
    await grep -qx declared "$dir/copy-$version.log"
    await holds services/billing ".Spec.Labels.build == \"$version\""
    swarm manager node demote copy
    await test ! -e "/proc/${daemons[-1]}"
    unset 'daemons[-1]'
    await swarm manager node rm --force copy
  done
  await holds 'tasks?filters={"runtime":["ledger"]}' 'map(.ServiceID) | unique | length == 1'
}

create_declaration() {
  swarm manager user enable --port 23786
  swarm manager user create app --role admin -o "$dir/input/app.pem"
  run_java Declare.java "$dir/input/app.pem"
  local tasks='tasks?filters={"runtime":["search"]}'
  await holds "$tasks" 'length == 3'
  api manager "$tasks" | jq -r '.[].ID' >"$dir/sharded-tasks"
  run_java RollBackDeclarations.java "$dir/input/app.pem"
}

# The project has a sent directory, a sent file and an anonymous volume. A task has written to each.
create_edited_project() {
  mkdir -p "$dir/wiki/pages"
  for page in home about; do printf %s "$page 1" >"$dir/wiki/pages/$page"; done
  printf 'settings 1' >"$dir/wiki/settings"
  cat >"$dir/wiki/compose.yaml" <<'YAML'
services:
  app:
    image: pushed.swarm/wiki:1
    restart: unless-stopped
    network_mode: host
    volumes: ["./pages:/pages", "./settings:/settings", /cache]
    deploy:
      update_config: {monitor: 1ms}
YAML
  swarm manager compose up -q --timeout 1m -f "$dir/wiki/compose.yaml"
  printf ', edited' >>"$dir/manager-volumes/wiki_dir-pages/_data/about"
  printf ', edited' >>"$dir/manager-volumes/wiki_file-settings/_data/file"
  printf cached >"$(echo "$dir"/manager-volumes/wiki_anon-*/_data)/file"
}

# A second checkout has deployed a newer file. Only the first checkout stays in the archive.
create_checkouts() {
  mkdir "$dir/site"
  printf 'conf 1' >"$dir/site/site.conf"
  cat >"$dir/site/compose.yaml" <<YAML
services:
  app:
    image: app:1@sha256:$(printf %064d 0)
    restart: unless-stopped
    network_mode: host
    volumes: ["./site.conf:/site.conf:ro"]
    deploy:
      update_config: {monitor: 1ms}
YAML
  cp -r "$dir/site" "$dir/input/site"
  printf 'conf 2' >"$dir/input/site/site.conf"
  for checkout in site input/site; do
    swarm manager compose up -q --timeout 1m -f "$dir/$checkout/compose.yaml"
  done
}

# Writes the files and the containers that Docker Compose would leave. The engine reads the
# containers when it starts.
create_compose_containers() {
  mkdir -p "$dir/manager-host/shop/"{orders,spool} "$dir/manager-volumes-root"
  ln -sfT "$dir/manager-host" $host
  printf 'order 1' >$host/shop/orders/file
  printf %0200000d 1 >$host/shop/orders/unchanged
  printf 'counter 1' >$host/shop/counter
  printf mail >$host/shop/spool/file
  cat >$host/shop/compose.yaml <<'YAML'
services:
  app:
    image: 127.0.0.1:23787/app:1
    restart: unless-stopped
    network_mode: host
    volumes: ["./orders:/orders", "./counter:/counter"]
    deploy:
      update_config: {monitor: 1ms}
  mailer:
    image: 127.0.0.1:23787/mailer:1
    restart: unless-stopped
    network_mode: host
    volumes: ["./spool:/spool"]
    deploy:
      labels: {dev.swarm.backup.paths: ./spool=stop}
      update_config: {monitor: 1ms}
YAML
  jq -n --arg shop $host/shop '
    def container($service; paths): "shop-\($service)-1" as $name
      | ({project: "shop", $service, "config-hash": "0"}
        | with_entries(.key |= "com.docker.compose." + .)) as $labels
      | {($name): {Id: $name, Name: $name, Names: [$name], Image: ("sha256:" + "0" * 64),
        Labels: $labels, State: {Status: "running", Running: true},
        Config: {Labels: $labels, Image: "127.0.0.1:23787/\($service):1"},
        Mounts: [paths | {Type: "bind", RW: true, Source: ($shop + .), Destination: .}]}};
    container("app"; "/orders", "/counter") + container("mailer"; "/spool")' \
    >"$dir/manager-volumes.json"
}

adopt_project() {
  mkdir "$dir/input/bin"
  ln -s "$here/stub-docker" "$dir/input/bin/docker"
  PATH=$dir/input/bin:$PATH STUB_ENGINE_SOCKET=$dir/manager-engine.sock STUB_IMAGE=$dir/wiki-image.tar \
    swarm manager compose up --adopt --yes --timeout 1m -f $host/shop/compose.yaml
}

# Afterwards, only the project's state has the service's image and the node of its path.
remove_adopted_service() {
  api manager services/shop_mailer | jq -er .Spec.TaskTemplate.ContainerSpec.Image >"$dir/kept-image"
  swarm manager compose down -f $host/shop/compose.yaml mailer
}

# The two volumes share a task, and each has its own backup mode.
create_database() {
  swarm manager service create -q --name db --update-monitor 1ms \
    --mount type=volume,source=rows,target=/rows,volume-label=team=db \
    --mount type=volume,source=uploads,target=/uploads,volume-label=dev.swarm.volume.backup=live \
    --no-resolve-image app:1
  printf upload >"$dir/manager-volumes/uploads/_data/file"
  (
    cd "$dir/manager-volumes/rows/_data" || exit
    printf 'row 1' >file
    mkdir -m 700 empty 'sub directory'
    printf '\0\377' >'sub directory/binary'
    chmod 751 'sub directory/binary'
    ln file hard-link
    ln -s file link
    printf %0200000d 2 >unchanged
    truncate -s 1M sparse
  )
}

# The node notes beside the volume which spec has filled it. For a pushed image, 0.2.0 includes a
# port that changes with each start of the daemon, so this project has an ordinary image.
create_filled_volume() {
  mkdir "$dir/input/notes"
  cat >"$dir/input/notes/compose.yaml" <<YAML
services:
  app:
    image: app:1@sha256:$(printf %064d 0)
    restart: unless-stopped
    network_mode: host
    volumes: [/cache]
    deploy:
      update_config: {monitor: 1ms}
YAML
  swarm manager compose up -q --timeout 1m -f "$dir/input/notes/compose.yaml"
}

# The deploy waits for the health of a service that no node runs yet.
create_healthy_wait() {
  post stacks/blog/deploy "$(jq -n '
    def service(name): {Spec: {Name: name, Labels: {"com.docker.stack.namespace": "blog"},
      UpdateConfig: {Monitor: 36e12}, TaskTemplate: {ContainerSpec: {Image: "blog:1"},
        Placement: {Constraints: ["node.labels.blog==yes"]}}}};
    {Spec: {Services: [service("blog_db"),
      service("blog_web") + {After: [{Service: "blog_db", Goal: "healthy"}]}]}}')"
  await api manager services/blog_db
}

# Takes two backups. The next is due in about 12 hours, so none starts during a test.
create_backups() {
  AWS_ACCESS_KEY_ID=store-user AWS_SECRET_ACCESS_KEY=store-secret \
    swarm manager backup enable s3:http://127.0.0.1:23789/bucket/first --keep-monthly 12 \
    --schedule "0 $(date -u -d '12 hours' +%-H) * * *" --recovery-file "$dir/swarm.recovery"
  printf ', row 2' >>"$dir/manager-volumes/rows/_data/file"
  printf ', order 2' >>$host/shop/orders/file
  remove_adopted_service
  swarm manager backup update --keep-daily 14
  swarm manager backup run
  move_repository
  require_incremental_snapshots
}

# The state in both backups has the former address.
move_repository() {
  rclone copy --config /dev/null ":s3,provider=Other,endpoint='http://127.0.0.1:23789':bucket/"{first,shop} \
    --s3-access-key-id store-user --s3-secret-access-key store-secret
  swarm manager backup update --repository s3:http://127.0.0.1:23789/bucket/shop \
    --recovery-file "$dir/swarm.recovery"
  rm -r "$dir/store/bucket/first"
}

# restic must have taken files of "rows" and "orders" from their first snapshots.
require_incremental_snapshots() {
  RESTIC_PASSWORD=$(sed -n 's/^ *password: "\(.*\)"$/\1/p' "$dir/swarm.recovery") \
    restic --repo "$dir/store/bucket/shop" --no-lock --no-cache snapshots --json |
    jq -e 'map(select(.summary.files_unmodified > 0).tags[]) | contains(["rows", "orders"])' && return
  echo "the second backup is not incremental: set TMPDIR to a directory on ext4 or XFS" >&2
  return 1
}

create_unfinished_install() {
  touch "$dir/manager-engine.sock.full"
  post swarm/volumes/rows/restore '{}'
  await holds swarm/backups '.Operation.Phase == "failed"'
  await holds tasks 'any(.Status.Err // "" | contains("is unfinished"))'
}

record_single_node() {
  local address=127.0.0.1:23781
  # libfaketime cannot set the clocks of restic and Pebble.
  begin now
  mkdir "$dir/input"
  start_servers
  create_compose_containers
  STUB_ENGINE_MOUNTS=1 start_with_engine manager
  await api manager version
  swarm manager init --advertise-addr $address --listen-addr $address >/dev/null
  # Gives the backup plan and the recovery file a fork ID.
  swarm manager init --force-new-cluster --advertise-addr $address --listen-addr $address >/dev/null
  swarm manager update --dismiss-advice NoBackup
  printf 'secret\0\377' | swarm manager secret create password -
  create_versioned_declarations
  create_domains
  create_route_options
  create_wildcard_route
  create_declaration
  push_image
  create_edited_project
  adopt_project
  create_database
  create_backups
  local routes=(swarm/{proxy,users,images/pushed} stacks/wiki/revisions services/{indexer,billing})
  # The volumes stay in the archive, for comparison with the restored ones.
  omit=./manager archive repository "${routes[@]}"

  create_filled_volume
  create_checkouts
  create_writers manager $host/drop
  create_healthy_wait
  create_unfinished_install
  routes+=(swarm/backups 'swarm/backups?volume=rows' stacks/blog/deploy)
  archive single-log "${routes[@]}"
  take_snapshot
  archive single-snapshot "${routes[@]}"
  power_off
  rm -r "$dir" $host
}
