# Serves the requests of 'swarm adopt --cluster' or '--restart-docker' on one machine. Follows
# install.sh, and the variable $switch, which holds switch.sh.
IFS= read -r SWARM_HOST && IFS= read -r bin || exit 1
unset SWARM_CONTEXT DOCKER_CONTEXT DOCKER_API_VERSION DOCKER_TLS DOCKER_TLS_VERIFY
export SWARM_HOST DOCKER_HOST=unix:///var/run/docker.sock PATH="$bin:$PATH"
describe
manually="adopt by hand: only if 'swarm adopt --check' succeeds, stop Docker Engine and run 'swarm adopt'"
for tool in docker flock setsid systemctl timeout; do
  command -v $tool || fail "the command $tool is missing: install it, or $manually"
done
systemctl cat docker.service </dev/null ||
  fail "systemd has no docker.service: $manually"
say "free $(df -Pk /opt /var/lib | awk 'NR > 1 { print $4 }' | sort -n | head -n 1)"

# A running switch.sh inherits the lock, so no later run sees a machine in the middle of a switch.
lock() {
  (umask 077 && : >>/run/swarm-adopt.lock) && exec 9>>/run/swarm-adopt.lock
  flock -w 3 9 ||
    fail "another 'swarm adopt --cluster' is running, or is completing its last step: wait for it ('fuser /run/swarm-adopt.lock' lists its processes)"
  say locked
}

# Prints the anonymous volumes that swarm tasks have written, as JSON objects with commas between
# them. A directory that cannot be searched counts as written.
# shellcheck disable=SC2016 # the variable belongs to the template
anonymous_data() {
  template='{{$c := .}}{{range .Mounts}}{{if eq (print .Type .RW) "volumetrue"}}{{if eq .Driver "local"}}'
  template=$template'{{.Name}}|{{$c.State.StartedAt}}|{{.Source}}|{"Volume":{{json .Name}},"Target":{{json .Destination}},'
  template=$template'"Service":{{json (index $c.Config.Labels "com.docker.swarm.service.name")}},"Container":{{json $c.Id}},'
  template=$template'"Image":{{json $c.Image}},"Running":{{json $c.State.Running}}}|{{json $c.HostConfig}}{{println}}{{end}}{{end}}{{end}}'
  separator=
  timeout 30 docker ps --all --quiet --filter label=com.docker.swarm.service.name |
    timeout 60 xargs -r docker inspect --type container --format "$template" |
    grep -E '^[0-9a-f]{64}\|[1-9]' |
    while IFS='|' read -r volume started directory rest; do
      case ${rest#*\}|} in *"\"Source\":\"$volume\""*) continue ;; esac
      file=$(find "$directory" \( -type f -o -type l \) -newerct "$started" -print -quit) &&
        [ -z "$file" ] && continue
      printf '%s%s}' "$separator" "${rest%%\}|*}"
      separator=,
    done
}

state() {
  say "engine $(timeout 30 docker info --format '{"ServerVersion":{{json .ServerVersion}},"Swarm":{{json .Swarm}}}')"
  say "tasks $(timeout 30 docker ps --format '{{.Label "com.docker.swarm.task.id"}}')"
  say "anonymous $(anonymous_data)"
  if ! command -v swarm; then
    say "daemon"
  elif status=$(swarm adopt --status --format json 2>&1); then
    say "daemon $status"
  else
    say "failed the Swarm daemon does not respond: start it, or uninstall Swarm ($status)"
  fi
}

# The switch gets its own session and no pipe to this script, so that it outlives the client, the
# connection and the terminal. Its own scope protects it from systemd's KillUserProcesses.
run_switch() {
  scope="systemd-run --scope --quiet"
  [ -d /run/systemd/system ] && $scope true </dev/null || scope=
  # shellcheck disable=SC2086 # $scope is a command line, or empty
  if printf '%s\n' "$key" |
    setsid -w $scope sh -c "${switch:?}" switch "$1" >/dev/null 2>/run/swarm-adopt.log 3>&-; then
    say switched
  else
    say "failed $(tail -n 12 /run/swarm-adopt.log)"
  fi
}

while read -r request key; do
  case $request in
    lock) lock ;;
    state) state </dev/null ;;
    member) say "member $(swarm info --format '{{.Swarm.NodeID}}' </dev/null)" ;;
    copy) install_swarm "start its daemon, or uninstall it" ;;
    examine) examine ;;
    keep) start_daemon && trap - EXIT && say kept ;;
    *) run_switch "$request" ;;
  esac
done
