# Serves the requests of 'swarm setup' and 'swarm node add' on one machine. Follows install.sh.
unset SWARM_CONTEXT SWARM_CREDENTIAL DOCKER_CONTEXT DOCKER_API_VERSION DOCKER_TLS DOCKER_TLS_VERIFY
export SWARM_HOST=unix:///var/run/swarm.sock DOCKER_HOST=unix:///var/run/docker.sock
lock=/run/swarm-install.lock

# A new run ends an earlier one, because a closed laptop's session can stay open for hours. The
# earlier script first completes its current command, and undoes an incomplete installation.
# shellcheck disable=SC3013 # dash, bash and BusyBox have -ef
take_lock() {
  until [ /proc/$$/fd/9 -ef $lock ]; do # each holder deletes the file
    umask 077 && exec 9>>$lock && umask 022
    flock -n 9 && continue
    if read -r holder holder_run holder_name <$lock && [ "/proc/$holder/fd/9" -ef $lock ]; then
      [ "$holder_run" != "$run" ] || fail "this is the same host as $holder_name: name each host once"
      kill "$holder"
      pkill -P "$holder" -x head # it may be waiting for the archive
    fi
    flock -w 900 9 || fail "an earlier installation is still running ('fuser $lock' lists its processes)"
  done
}

# The doctor checks a machine whose configuration names another engine.
has_default_engine() { ! grep -rqs '^engine:' /etc/swarm; }

has_engine() { [ -S /var/run/docker.sock ] || command -v dockerd >/dev/null; }

missing_packages() {
  has_default_engine || return
  has_engine || echo docker.io
  for tool in ip:iproute2 nft:nftables conntrack:conntrack sysctl:procps nsenter:util-linux tar:tar gzip:gzip; do
    command -v "${tool%:*}" >/dev/null || echo "${tool#*:}"
  done
}

engine_state() {
  has_default_engine && has_engine && command -v docker >/dev/null || return
  state=$(timeout 30 docker info --format '{{.Swarm.LocalNodeState}}')
  echo "${state:-stopped}"
}

inspect_daemon() {
  version=$(swarm --version | sed -n 's/^swarm version \([^ ,]*\).*/\1/p')
  say "version $version"
  if [ -z "$version" ]; then
    if installed_path; then say "daemon remnants"; else say "daemon absent"; fi
  elif info=$(timeout 60 swarm info --format '{"Name":{{json .Name}},"Swarm":{{json .Swarm}}}'); then
    say "daemon $info"
  elif [ -z "$(ls -A /var/lib/swarm)" ]; then
    say "daemon unused"
  else
    say "daemon stopped"
  fi
}

# Prints the directory $1, its free MiB and its mount options.
describe_disk() {
  existing=$1
  [ -d "$existing" ] || existing=/
  free=$(df -Pm "$existing" | awk 'NR == 2 { print $4 }')
  echo "$1 $free $(findmnt --noheadings --output VFS-OPTIONS --target "$existing/" | tail -n 1);"
}

inspect() {
  say "hostname $(uname -n)"
  say "apt $(command -v apt-get)"
  say "missing $(missing_packages)"
  say "disks $(for directory in /opt /usr/lib /var/lib; do describe_disk $directory; done)"
  say "engine $(engine_state)"
  say "projects $(timeout 30 docker ps --format '{{.Label "com.docker.compose.project"}}' | sort -u)"
  say "addresses $(ip -o address show up scope global | tr '\n' ';')"
  say "routes $(ip -o route show table all | tr '\n' ';')"
  inspect_daemon
}

install_packages() {
  # One broken repository fails the update, but may not matter for these packages.
  run_package_tool apt-get -q update
  # Newer distributions ship the client and BuildKit's plugin apart from the engine.
  case " $* " in *" docker.io "*)
    for part in docker-cli docker-buildx; do
      ! apt-get -qs --no-remove install "$@" $part >/dev/null 2>&1 || set -- "$@" $part
    done
    ;;
  esac
  run_package_tool apt-get -qy --no-remove --no-upgrade -o Dpkg::Options::=--force-confold install "$@" ||
    fail "apt cannot install $*: $why"
  say packages
}

require_inactive() {
  state=$(swarm info --format '{{.Swarm.LocalNodeState}}' 2>&1)
  [ "$state" = inactive ] || fail "the daemon should be in no swarm, but reports '$state': repeat the command"
}

report_node() {
  id=$(swarm info --format '{{.Swarm.NodeID}}' 2>&1) || fail "cannot read the node ID: $id"
  say "node $id"
}

init_swarm() {
  why=$(swarm init --advertise-addr "$1" --default-addr-pool "$2" 2>&1 >/dev/null) ||
    fail "failed to initialize the swarm: $why"
  report_node
}

# $1 is 'revocable' if the node must leave again unless the client sends 'keep'.
join_swarm() {
  require_inactive
  [ "$1" != revocable ] || joined=yes
  if ! why=$(swarm join --token "$2" ${4:+--advertise-addr "$4"} "$3" 2>&1 >/dev/null); then
    joined=yes # the daemon may still be trying
    fail "failed to join the swarm: $why"
  fi
  report_node
}

serve() {
  trap undo EXIT
  trap 'exit 1' HUP INT TERM
  read -r pid rest </proc/self/stat
  echo "$pid $run $name" >$lock
  say locked
  set -f
  while read -r request arguments; do
    # shellcheck disable=SC2086 # the arguments are words, and globbing is off
    case $request in
      inspect) inspect </dev/null ;;
      packages) install_packages $arguments ;;
      copy) install_swarm "repeat the command" ;;
      examine) examine ;;
      daemon) start_daemon ;;
      inactive) require_inactive </dev/null && say inactive ;;
      init) init_swarm $arguments </dev/null ;;
      join) join_swarm $arguments </dev/null ;;
      keep) touched='' joined='' && say kept ;;
      *) exit 1 ;;
    esac
  done
}

trap '' PIPE
describe
for tool in flock sha256sum timeout; do
  command -v $tool || fail "the command $tool is missing: install coreutils and util-linux"
done
read -r run name || exit 1
take_lock
(serve)
rm -f $lock
