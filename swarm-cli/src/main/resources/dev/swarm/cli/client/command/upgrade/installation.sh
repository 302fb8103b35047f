# Functions that find this host's daemon and how it was installed. They change nothing.
work=/opt/.swarm-upgrade
# The parts of an installation directory that belong to the distribution.
entries="bin lib runtime share systemd needrestart.conf LICENSE"
by_hand="upgrade this node by hand, and pass --skip for it"

unit_property() { systemctl show --value --property="$1" swarm.service; }

# Sets program, socket and node.
find_node() {
  program=$(PATH=/usr/bin:$PATH:/opt/swarm/bin && command -v swarm)
  configured=$({ cat /etc/swarm/daemon.yaml /etc/swarm/daemon.d/*; systemctl cat swarm.service; } |
    grep -v '^ *#' | grep -o 'unix:///[A-Za-z0-9_./-]*' | cut -c 8-)
  for socket in /var/run/swarm.sock $configured; do
    node=$(timeout 60 "$program" --host "unix://$socket" info --format '{{.Swarm.NodeID}}') &&
      [ -n "$node" ] && return
  done
  [ ! -e $work/swap.sh ] || [ -e $work/returned ] ||
    fail "the Swarm daemon does not respond: start or unlock it, or run 'sh $work/swap.sh revert' on the host to undo its last upgrade"
  fail "found no Swarm daemon that is in a swarm: start or unlock it, or install a working version by hand; if an application embeds the node, pass --skip for it"
}

# Sets init and pid.
find_process() {
  if [ -d /run/systemd/system ]; then
    init=systemd
    pid=$(unit_property MainPID)
    [ "$(unit_property SubState)" != auto-restart ] ||
      fail "the daemon keeps exiting: install a working version by hand"
  else
    init=none
    pid=$(ss -Hxlp src "$socket" | sed -n 's/.*pid=\([0-9]*\),.*/\1/p')
    # Any other daemon may have a supervisor, which would start a second one.
    [ "$(readlink "/proc/$pid/fd/1")" = /var/log/swarm.log ] || pid=0
  fi
  grep -qF dev.swarm.cli.Main "/proc/$pid/cmdline" ||
    fail "neither swarm.service nor 'swarm node add' started the daemon: $by_hand"
}

# Sets home and layout. If home is named after its version, link is the symbolic link that selects it.
# shellcheck disable=SC2034 # 'settings' in host.sh reads link_suffix by its name
find_layout() {
  home=$(readlink -f "$program")
  home=${home%/bin/swarm}
  running=$(sed -zn 's/^-Dswarm\.home=//p' "/proc/$pid/cmdline" | tr -d '\0')
  [ "$(readlink -f "$running")" = "$home" ] ||
    fail "the daemon runs from $running, but $program belongs to $home: restart the daemon, or $by_hand"
  layout=archive link='' link_suffix=''
  case $home in
    /usr/lib/swarm)
      layout=package
      state=$(dpkg-query --show --showformat '${Status}' swarm)
      [ "${state##* }" = installed ] || [ ! -e $work/swap.sh ] ||
        fail "an upgrade left the package swarm with the status '$state': run 'sh $work/swap.sh revert' on the host"
      { [ "$state" = "install ok installed" ] && [ $init = systemd ]; } ||
        fail "the package swarm has the status '$state': release its hold or run 'dpkg --configure -a', or $by_hand"
      ;;
    /opt/swarm-[0-9]*)
      link=$program link_suffix=/bin/swarm
      [ "$(readlink -f /opt/swarm)" != "$home" ] || [ "$(readlink "$program")" = "$home/bin/swarm" ] ||
        link=/opt/swarm link_suffix=
      if unit_property ExecStart | grep -qF "$home/bin/"; then
        fail "swarm.service names $home, so it would keep the old version: make it start $program"
      fi
      ;;
    */swarm) ;;
    *) fail "Swarm is installed in $home, which other programs may share: $by_hand" ;;
  esac
}

# An untested edit could keep both the new and the previous version from starting.
require_tested_unit() {
  [ $init = systemd ] || return 0
  started=$(($(date +%s) - $(ps -o etimes= -p "$pid") + 2))
  for file in $(unit_property FragmentPath) /etc/systemd/system/swarm.service.d/*.conf; do
    [ -z "$(find -L "$file" -newermt "@$started" ! -newermt now)" ] ||
      fail "$file has changed since the daemon started: run 'systemctl daemon-reload && systemctl restart swarm' on the host first"
  done
}

# Identifies the build in the directory $1. Two builds can have the same version.
fingerprint() { cat "$1/bin/swarm" "$1/runtime/release" "$1"/lib/daemon/*.jar | sha256sum | cut -c 1-64; }

# Converts NUL-terminated strings to shell words.
quote() { sed -z "s/'/'\\\\''/g; s/.*/'&'/" | tr '\0' ' '; }

# Prints a script that starts the program $1 with the running daemon's variables and arguments.
# shellcheck disable=SC2016 # the printed script expands its own arguments
launch_script() {
  printf 'cd %s\n' "$(readlink -z "/proc/$pid/cwd" | quote)"
  printf 'export PATH %s\n' "$(grep -zE '^[A-Za-z_][A-Za-z0-9_]*=' "/proc/$pid/environ" |
    grep -zvE '^(NOTIFY_SOCKET|LISTEN_|JOURNAL_STREAM|SWARM_CALLER_)' | quote)"
  # These options can claim a port or most of the memory.
  echo '[ "$2" != --validate ] || unset SWARM_DAEMON_JAVA_OPTS'
  printf 'exec "$1" %s $2\n' "$(sed -z '1,/^dev\.swarm\.cli\.Main$/d' "/proc/$pid/cmdline" | quote)"
}
