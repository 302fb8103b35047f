# Functions that install Swarm on this machine, for a client that talks on standard input. If the
# script exits after install_swarm and before 'trap - EXIT', everything is undone.
set -u
umask 022
export LC_ALL=C PATH="/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
# Answers alone reach the other side; what programs say is in them where it matters.
exec 3>&1 >/dev/null 2>&1
staging=/opt/.swarm-install
touched=
package=
joined=
daemon=
plugins=
namespaces=

say() { printf '%s' "$*" | tr '\n' ' ' >&3 && echo >&3; }
fail() {
  say "failed $*"
  exit 1
}

undo() {
  trap - EXIT
  trap '' HUP INT TERM PIPE
  [ -n "$touched$joined" ] || exit 1
  if [ -n "$joined" ] && [ "$(swarm info --format '{{.Swarm.ControlAvailable}}')" = true ]; then
    say "undone not rolled back because the machine is a manager: run 'swarm node demote' and 'swarm leave' first"
    exit 1
  fi
  [ -z "$joined" ] || swarm leave
  [ -n "$touched" ] || exit 1
  [ -z "$package" ] || run_package_tool dpkg "$package" swarm
  if [ -d /run/systemd/system ]; then
    systemctl disable --now swarm.service swarm.socket
    rm -f /etc/systemd/system/swarm.service /etc/systemd/system/swarm.socket
    rm -f /etc/needrestart/conf.d/swarm.conf
    systemctl daemon-reload
    systemctl reset-failed swarm.service swarm.socket
  elif [ -n "$daemon" ]; then
    kill "$daemon"
    wait "$daemon"
  fi
  rm -rf --one-file-system $staging /opt/swarm /var/lib/swarm
  rm -f /usr/bin/swarm /var/log/swarm.log /var/run/swarm.sock
  rm -rf /run/docker/plugins/swarm.sock /run/docker/plugins/swarm.endpoints /run/docker/plugins/swarm.nodes
  [ -n "$plugins" ] || rmdir /run/docker/plugins
  if [ -z "$namespaces" ] && [ -z "$(ls -A /run/netns)" ]; then
    umount -n /run/netns # 'ip netns add' has mounted it on itself
    rmdir /run/netns
  fi
  say "undone the changes to the machine were rolled back"
  exit 1
}

# Pieces of a stream, each after a line with its length, up to one of none.
receive() {
  while read -r size && [ "$size" -gt 0 ]; do
    head -c "$size" || return 1
  done
}

# Stores the archive that the client sends in the file $1, and verifies its checksum.
receive_archive() {
  receive >"$1" || fail "cannot write $1: check the free space"
  read -r checksum || exit 1
  [ "$(sha256sum <"$1")" = "$checksum  -" ] || fail "the copy of the archive has a wrong checksum: repeat the command"
}

# Unpacks the .tar.gz file $1 in the existing directory $2.
unpack_archive() {
  why=$(tar -xzf "$1" --strip-components=1 --no-same-owner --no-same-permissions -C "$2" 2>&1) ||
    fail "cannot unpack Swarm in $2: $(printf '%s\n' "$why" | head -n 1)"
}

describe() {
  [ "$(id -u)" = 0 ] || fail "$(id -un) cannot install a service: use root or, over SSH, an account with passwordless sudo"
  say "machine $(uname -sm) $(getconf GNU_LIBC_VERSION) $(command -v dpkg)"
  say "clock $(date +%s)"
}

# Runs apt-get or dpkg, and sets $why to its last lines. Waits for their locks, which a new machine's
# automatic updates hold. Suspends needrestart, which could restart the engine.
run_package_tool() {
  for attempt in $(seq 300); do
    output=$(DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 "$@" 2>&1 </dev/null 3>&- 9>&-) && return
    why=$(printf '%s\n' "$output" | tail -n 5)
    case $output in
      *"Could not get lock"* | *"locked by "*) sleep 2 ;;
      *) break ;;
    esac
  done
  return 1
}

# Succeeds and sets $path if the machine has a file that undo would delete.
installed_path() {
  for path in /opt/swarm /usr/bin/swarm /var/lib/swarm /etc/systemd/system/swarm.service; do
    [ -e "$path" ] && return
  done
  return 1
}

# $1 is the remedy if Swarm is already installed.
install_swarm() {
  installed_path && fail "Swarm is already installed ($path): $1"
  command -v tar || fail "tar is missing: run 'apt install tar' on the machine"
  say "checked"

  read -r word format && [ "$word" = install ] || exit 1
  trap undo EXIT
  trap 'exit 1' HUP INT TERM
  trap '' PIPE
  touched=yes
  [ ! -d /run/docker/plugins ] || plugins=yes
  [ ! -d /run/netns ] || namespaces=yes
  # A machine that loses power during the copy keeps only this directory.
  rm -rf --one-file-system $staging
  mkdir -p $staging/swarm || fail "cannot create $staging"
  receive_archive $staging/archive
  if [ "$format" = deb ]; then
    # Undo must keep a configuration that was there before.
    if [ -e /etc/swarm ]; then package=--remove; else package=--purge; fi
    run_package_tool dpkg --force-confold --install $staging/archive || fail "cannot install the package: $why"
  else
    unpack_archive $staging/archive $staging/swarm
    mv $staging/swarm /opt/swarm && ln -s /opt/swarm/bin/swarm /usr/bin/swarm
  fi
  rm -rf $staging
  version=$(swarm --version 2>&1) || fail "'swarm --version' failed: $version"
  say "installed $version"
}

examine() {
  read -r manager data_port subnets || exit 1
  set -- --format json
  [ -z "$manager" ] || set -- "$@" --manager "$manager" --data-path-port "$data_port"
  for subnet in $subnets; do
    set -- "$@" --subnet "$subnet"
  done
  report=$(swarm doctor "$@" </dev/null)
  [ -n "$report" ] || fail "'swarm doctor' failed: $(swarm doctor "$@" 2>&1 </dev/null)"
  say "examined $report"
}

start_daemon() {
  read -r word && [ "$word" = start ] || exit 1
  if [ -d /run/systemd/system ]; then
    if ! systemctl cat swarm.service </dev/null; then
      home=$(dirname "$(readlink -f "$(command -v swarm)")")/..
      cp "$home/systemd/swarm.socket" "$home/systemd/swarm.service" /etc/systemd/system/
      [ ! -d /etc/needrestart/conf.d ] || cp "$home/needrestart.conf" /etc/needrestart/conf.d/swarm.conf
    fi
    systemctl daemon-reload
    why=$(systemctl enable --now swarm.socket swarm.service 2>&1) ||
      fail "systemd failed to start the service: $why"
    say "started systemd"
  else
    setsid swarm daemon >/var/log/swarm.log 2>&1 </dev/null 3>&- 9>&- &
    daemon=$!
    say "started alone"
  fi
  for attempt in $(seq 60); do
    [ -S /var/run/swarm.sock ] && break
    [ "$attempt" -lt 60 ] || fail "the daemon did not start within 60 s: $(tail -n 1 /var/log/swarm.log 2>/dev/null)"
    sleep 1
  done
}
