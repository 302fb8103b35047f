# shellcheck shell=sh
# Switches this machine between Docker's swarm mode and the Swarm daemon. $1 is the operation, and
# standard input has the unlock key or an empty line. Whatever fails, Docker Engine runs afterwards.
IFS= read -r key || exit 1

with_key() { printf '%s\n' "$key" | "$@"; }
phase() { swarm adopt --status --format '{{.Phase}}'; }

# Only the last attempt prints its errors.
retry() {
  for _ in $(seq 30); do
    "$@" 2>/dev/null && return
    sleep 1
  done
  "$@"
}

start_docker() {
  # Docker's unit allows only three starts a minute, and this resets that count.
  systemctl reset-failed docker.service docker.socket 2>/dev/null
  systemctl "$1" docker.service 9>&- && retry docker version || return
  [ "$(docker info --format '{{.Swarm.LocalNodeState}}')" != locked ] && return
  with_key docker swarm unlock && unlocked=yes
}

# A demoted node gets its worker certificate after a delay.
can_adopt() {
  [ "$(with_key swarm adopt --check --format '{{.Role}} {{.Supported}}')" = "$1 true" ] && return
  echo "this machine cannot be adopted as a $1: run 'swarm adopt --check' on it" >&2
  return 1
}

# An engine that learns of its demotion after an unlock creates no overlay network until it restarts.
restart_if_demoted() {
  for _ in $(seq 8); do
    timeout 3 docker node ls 2>/dev/null && return
    if (key='' && can_adopt worker 2>/dev/null); then
      start_docker restart
      return
    fi
    sleep 1
  done
}

unlocked=
case $1 in
  manager | worker)
    retry can_adopt "$1" || exit 1
    systemctl stop docker.socket 2>/dev/null # not every installation has this unit
    systemctl stop docker.service && with_key swarm adopt --yes --detach
    result=$?
    # After a partial adoption, neither daemon would run the node.
    [ $result = 0 ] || [ "$(retry phase)" != interrupted ] || with_key swarm adopt --revert --yes
    start_docker start && exit $result
    ;;
  revert)
    result=0
    if command -v swarm && [ "$(phase)" != none ]; then
      start_docker start
      # A demoted node stops its manager after a delay.
      retry with_key swarm adopt --revert --check
      with_key swarm adopt --revert --yes
      result=$?
    fi
    # A rejected revert has changed nothing, so the containers keep running.
    [ $result = 0 ] || [ "$(retry phase)" = none ] || exit 1
    start_docker restart
    ;;
  start)
    start_docker start || exit 1
    [ -z "$unlocked" ] || restart_if_demoted || exit 1
    [ "$(swarm adopt --status --format '{{.LocalNodeState}}')" != locked ] || with_key swarm unlock
    ;;
  finish) swarm adopt --finish --yes ;;
  *) exit 1 ;;
esac
