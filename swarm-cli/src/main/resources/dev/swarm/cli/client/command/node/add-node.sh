# Makes this machine a node of a swarm, for 'swarm node add'. Follows install.sh.
describe
install_swarm "run 'swarm join' on the machine"
examine
start_daemon

read -r token || exit 1
joined=yes
why=$(swarm join --token "$token" "$manager" 2>&1 >/dev/null) ||
  fail "failed to join the swarm: $why"
id=$(swarm info --format '{{.Swarm.NodeID}}' 2>&1) || fail "cannot read the node ID: $id"
say "joined $id"

read -r word && [ "$word" = "done" ] || exit 1
trap - EXIT
