# shellcheck shell=sh
# Replaces this host's Swarm installation and restarts the daemon. Needs no client.
#
#   swap.sh swap      installs 'staged', and reinstalls 'previous' if the node does not return
#   swap.sh revert    reinstalls 'previous'; also repairs a swap that a power failure interrupted
#
# The file 'returned' marks a completed swap, and has the new daemon's process ID. The feature level
# may have risen since, so a revert by hand then needs --force.
#
# host.sh has prepared this directory. With --read-key, standard input has the unlock key, or an
# empty line. The last line of output describes a failure.
set -u
umask 022
trap '' HUP PIPE
work=${0%/*}
# shellcheck source=/dev/null
. "$work/settings"
# Stop before any change if a setting is missing.
: "${entries?}" "${program?}" "${socket?}" "${node?}" "${init?}" "${pid?}" "${layout?}" "${home?}" \
  "${link?}" "${link_suffix?}" "${destination?}" "${new_directory?}" "${role?}" "${limit?}"
cd /
dpkg_ran=
key=
by_hand=yes
[ "${2:-}" != --read-key ] || { by_hand= && read -r key; }

ask() { timeout "$limit" "$program" --host "unix://$socket" "$@"; }
uptime_seconds() { cut -d . -f 1 /proc/uptime; }
is_alive() { [ -e "/proc/$1/exe" ]; }

# Kills the daemon after $1 seconds. Tasks keep running.
stop_daemon() {
  if [ "$init" = systemd ]; then
    timeout "$1" systemctl stop swarm.service ||
      systemctl kill --kill-who=main --signal=KILL swarm.service
  elif grep -qF dev.swarm.cli.Main "/proc/$pid/cmdline"; then
    kill "$pid"
    for _ in $(seq "$1"); do
      is_alive "$pid" || return 0
      sleep 1
    done
    kill -KILL "$pid"
  fi
}

start_daemon() {
  if [ "$init" = systemd ]; then
    systemctl daemon-reload
    # The engine may have started the daemon through swarm.socket while the files were incomplete.
    timeout "$limit" systemctl restart swarm.service
  else
    env -i --default-signal setsid sh "$work/launch.sh" "$program" >>/var/log/swarm.log 2>&1 </dev/null 9>&- &
    pid=$!
    echo "pid=$pid" >>"$work/settings"
  fi
}

daemon_log() {
  if [ "$init" = systemd ]; then
    journalctl --quiet --output=cat --lines=200 _SYSTEMD_UNIT=swarm.service
  else
    tail -n 200 /var/log/swarm.log
  fi | grep -v '^[[:space:]]' | tail -n 2 | cut -c 1-300 | tr '\n' ' '
}

# Replaces the copy $2 of the distribution's file $1, unless the administrator has edited it.
refresh() {
  [ ! -h "$2" ] && cmp -s "$replaced/$1" "$2" && ! cmp -s "$source/$1" "$2" || return 0
  cp "$source/$1" "$2.new" && mv "$2.new" "$2"
}

# Installs the tree $1 in the directory $2, in place of the tree $3. Other files in $2 and $2/bin stay.
install_tree() {
  source=$1 replaced=$3
  mkdir -p "$2/bin" && cp -a --remove-destination "$source/bin/." "$2/bin/" || return
  for entry in $entries; do
    [ "$entry" != bin ] || continue
    rm -rf --one-file-system "${2:?}/$entry" || return
    [ ! -e "$source/$entry" ] || cp -al "$source/$entry" "$2/" || cp -a "$source/$entry" "$2/" || return
  done
  if [ -n "$link" ]; then
    ln -sfn "$2$link_suffix" "$link.new" && mv -T "$link.new" "$link" || return
  fi
  refresh systemd/swarm.service /etc/systemd/system/swarm.service &&
    refresh systemd/swarm.socket /etc/systemd/system/swarm.socket &&
    refresh needrestart.conf /etc/needrestart/conf.d/swarm.conf
}

# Unlike apt, dpkg runs no hooks that could restart the engine, but it does not wait for its lock.
run_dpkg() {
  for _ in $(seq 150); do
    output=$(dpkg --force-confold "$@" 2>&1 9>&-) && dpkg_ran=yes && return
    case $output in
      *"lock was locked"* | *"is locked"*) sleep 2 ;;
      *) dpkg_ran=yes && break ;;
    esac
  done
  why="dpkg failed: $(echo "$output" | tail -n 6 | tr '\n' ' ')"
  return 1
}

install_package() {
  run_dpkg --unpack "$1" || return
  before=$(systemctl show --value --property=InvocationID swarm.service)
  # The package's script restarts the daemon, and would wait for longer than the managers do.
  mkdir -p /run/systemd/system/swarm.service.d
  printf '[Service]\nTimeoutSec=%s\n' "$limit" >/run/systemd/system/swarm.service.d/upgrade.conf
  deadline=$(($(uptime_seconds) + limit))
  run_dpkg --configure swarm
  configured=$?
  rm /run/systemd/system/swarm.service.d/upgrade.conf
  systemctl daemon-reload
  [ $configured = 0 ] || return
  # A policy-rc.d script can forbid that restart.
  [ "$before" != "$(systemctl show --value --property=InvocationID swarm.service)" ] || start_daemon
  return 0
}

# A manager must reach the leader. A worker's status does not show its session, so the client checks
# that too.
has_returned() {
  status=$(ask info --format '{{.Swarm.LocalNodeState}} {{.Swarm.NodeID}} {{.Swarm.Error}}' 2>&1)
  case $status in
    "locked "*)
      status="the manager is locked: run 'swarm unlock'"
      [ -z "$by_hand" ] || { echo "$status" && return; }
      printf '%s\n' "$key" | ask unlock
      return 1
      ;;
    "active $node "*) ;;
    *) return 1 ;;
  esac
  if [ "$role" = manager ]; then
    status=$(ask node inspect "$node" --format '{{.Status.State}}' 2>&1) && [ "$status" = ready ]
  else
    status="it is not connected to a manager"
    ss -Htnp state established | grep -qF "pid=$pid,"
  fi
}

await_node() {
  [ "$init" != systemd ] || pid=$(systemctl show --value --property=MainPID swarm.service)
  while is_alive "$pid"; do
    if has_returned; then
      sleep 3
      is_alive "$pid" && return
    elif [ "$(uptime_seconds)" -ge "$deadline" ]; then
      why="the node did not return within $limit s (--timeout): $(echo "$status" | tr '\n' ' ')"
      return 1
    fi
    sleep 1
  done
  why="the daemon exited: $(daemon_log)"
  [ "$(uptime_seconds)" -lt "$deadline" ] || why="the daemon did not start within $limit s (--timeout)"
  return 1
}

# Takes the arguments of install_tree, and the seconds that the running daemon has to stop.
activate() {
  if [ "$layout" = package ]; then
    install_package "$1.deb" || return
  else
    stop_daemon "$4"
    if ! output=$(install_tree "$@" 2>&1); then
      why="cannot install the files: $(echo "$output" | tail -n 1)"
      return 1
    fi
    sync -f "$2" 9>&- &
    deadline=$(($(uptime_seconds) + limit))
    start_daemon
  fi
  await_node
}

revert() {
  # The previous version is the last resort, so it gets more time.
  limit=$((limit + 120))
  activate "$work/previous" "$home" "$work/staged" 5 || return
  [ -z "$new_directory" ] || rm -rf --one-file-system "$destination"
}

case $1 in
  swap)
    activate "$work/staged" "$destination" "$work/previous" 60 && { echo "$pid" >"$work/returned"; exit 0; }
    cause=$why
    if [ "$layout" = package ] && [ -z "$dpkg_ran" ]; then
      echo "$cause; the host is unchanged"
      exit 1
    fi
    if revert; then
      echo "$cause; the host runs its previous version again"
    else
      echo "$cause; the previous version failed too ($why): fix the cause, and run 'sh $0 revert' on the host"
    fi
    ;;
  revert)
    if [ -e "$work/returned" ] && [ -z "${2:-}" ]; then
      echo "this host completed its upgrade, and the previous version cannot start after 'swarm upgrade --finish':" \
        "if the upgrade is not finished, run 'sh $0 revert --force'"
      exit 1
    fi
    rm -f "$work/returned"
    revert && exit
    echo "the previous version failed ($why): fix the cause, and run 'sh $0 revert' on the host; 'sh $0 swap' installs the new version"
    ;;
esac
exit 1
