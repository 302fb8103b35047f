# Serves the requests of 'swarm upgrade' on one host. Follows install.sh, installation.sh, and the
# variable $swap, which holds swap.sh.
unset SWARM_CONTEXT DOCKER_CONTEXT DOCKER_API_VERSION DOCKER_TLS DOCKER_TLS_VERIFY
lock=/run/swarm-upgrade.lock
upload=$work/upload.$$
cd /

# A request holds the lock while it runs, and swap.sh inherits it. An idle session holds nothing,
# because a sleeping laptop's connection can stay open for hours. Instead, the newest session owns
# the host.
acquire() {
  exec 9>>$lock
  flock -w 900 9 || fail "an earlier upgrade is still running ('fuser $lock' lists its processes)"
}

require_ownership() {
  [ "$(cat $lock)" = $$ ] || fail "another 'swarm upgrade' has taken over"
}

inspect() {
  find_process
  find_layout
  echo $$ >$lock || fail "cannot write $lock"
  rm -rf $work/upload.*
  say "layout $layout"
}

# Keeps only the record of the last archive.
clean() { rm -rf $work/swap.sh $work/returned $work/settings $work/launch.sh $work/staged* $work/previous*; }

is_installed() { [ "$version" = "$reported" ] && [ "$build" = "$(fingerprint "$home")" ]; }

# Takes the archive's checksum (or -), its version, and the version that the daemon reports.
offer() {
  version=$2 reported=$3
  if read -r known build <$work/archive && [ "$known" = "$1" ]; then
    if is_installed || [ "$build" = "$(fingerprint $work/staged)" ]; then
      say "wanted no"
      return
    fi
  fi
  clean
  rm -f $work/archive
  copies=2
  [ "$layout" != package ] || copies=5
  # The rest is for the Raft log, which may be on the same disk.
  needed=$(($(du -smc "$home/lib" "$home/runtime" | tail -n 1 | cut -f 1) * copies + 256))
  { mkdir -p $work && chmod 700 $work; } || fail "cannot create $work"
  for directory in $work "$home"; do
    free=$(df -Pm "$directory" | awk 'NR == 2 { print $4 }')
    [ "$free" -ge $needed ] || fail "$directory has $free MiB free, but the upgrade needs $needed MiB: free some space"
  done
  say "wanted yes"
  exec 9>&-
  receive_archive $upload
}

unpack() {
  if [ "$layout" = package ]; then
    why=$(dpkg-deb --raw-extract $upload $upload.package 2>&1) || fail "cannot unpack the package: $why"
    mv $upload.package/usr/lib/swarm $upload.tree
  else
    mkdir $upload.tree
    unpack_archive $upload $upload.tree
  fi
  { why=$(timeout 60 $upload.tree/bin/swarm --version 2>&1) && [ "${why##* }" = "$version" ]; } ||
    fail "version $version does not run: 'swarm --version' prints: $(echo "$why" | head -n 3)"
  [ "$layout" != package ] || { mv $upload $work/staged.deb && mv $upload.package $work/staged.package; }
  rm -f $upload
  build=$(fingerprint $upload.tree)
  { mv $upload.tree $work/staged && sync -f $work && echo "$checksum $build" >$work/archive; } ||
    fail "cannot write to $work: free some space"
}

validate() {
  why=$(timeout 120 env -i sh $work/launch.sh "$1/bin/swarm" --validate 2>&1) ||
    fail "'swarm daemon --validate' fails with $2: $(echo "$why" | head -n 3)"
}

check_configuration() {
  find_process
  require_tested_unit
  launch_script >$work/launch.sh || fail "cannot write to $work: free some space"
  validate $work/staged "version $version"
}

stage() {
  [ ! -e $upload ] || unpack
  if is_installed; then
    clean
    say "pending no"
    return
  fi
  check_configuration
  edited=
  for unit in swarm.service swarm.socket; do
    file=/etc/systemd/system/$unit
    [ ! -f $file ] || cmp -s $file "$home/systemd/$unit" || edited="$edited $file"
  done
  say "pending yes"
  say "edited$edited"
}

# Rebuilds the installed package, whose file may be gone. It gets the new package's configuration
# files: with the host's, dpkg would take edits for the defaults, and overwrite them the next time.
save_package() {
  # shellcheck disable=SC2046 # dpkg-query prints several paths, which have no spaces
  mkdir $work/previous/DEBIAN &&
    dpkg-query --listfiles swarm | grep -E '^/(usr|lib)' |
    tar -c --no-recursion --ignore-failed-read -T - | tar -x -C $work/previous &&
    [ "$(fingerprint "$work/previous$home")" = "$(fingerprint "$home")" ] &&
    cp -a $work/staged.package/etc $work/previous/ &&
    cp $work/staged.package/DEBIAN/conffiles $work/previous/DEBIAN/ &&
    cp $(dpkg-query --control-path swarm) $work/previous/DEBIAN/ || return
  for file in "$work"/previous/DEBIAN/swarm.*; do
    mv "$file" "$work/previous/DEBIAN/${file##*.}" || return
  done
  dpkg-query --status swarm | grep -vE '^(Status:|Config-Version:|Conffiles:| /)' >$work/previous/DEBIAN/control &&
    dpkg-deb -Znone --build $work/previous $work/previous.deb &&
    rm -rf $work/previous
}

save_previous() {
  rm -rf $work/swap.sh $work/returned $work/previous* && mkdir $work/previous || return
  if [ "$layout" = package ]; then
    save_package
    return
  fi
  for entry in $entries; do
    [ ! -e "$home/$entry" ] || cp -al "$home/$entry" $work/previous/ ||
      cp -a "$home/$entry" $work/previous/ || return
  done
}

settings() {
  for name in PATH LC_ALL entries program socket node init pid layout home link link_suffix \
    destination new_directory role limit; do
    eval "value=\$$name"
    printf '%s=%s\n' $name "$(printf '%s\0' "${value?}" | quote)" || return
  done
}

# shellcheck disable=SC2034 # 'settings' reads the variables by their names
prepare() {
  role=$1 limit=$2
  find_process
  find_layout
  require_tested_unit
  validate "$home" "the installed version, so the host could not return to it"
  why=$(save_previous 2>&1) || fail "cannot save the installed version: $(echo "$why" | tail -n 2)"
  destination=$home new_directory=
  [ -z "$link" ] || destination=/opt/swarm-$version
  [ -e "$destination" ] || new_directory=yes
  { settings >$work/settings && printf '%s\n' "${swap:?}" >$work/swap.sh && sync -f $work; } ||
    fail "cannot write to $work: free some space"
  say prepared
}

# The swap gets its own session and no pipe to this script, so that it outlives the client, the
# connection and the terminal. Its own scope protects it from systemd's KillUserProcesses.
run_swap() {
  scope="systemd-run --scope --quiet"
  [ "$init" = systemd ] && $scope true || scope=
  # shellcheck disable=SC2086 # $scope is a command line, or empty
  printf '%s\n' "$2" | setsid -w $scope sh $work/swap.sh "$1" --read-key >/run/swarm-upgrade.log 2>&1 3>&- ||
    fail "$(tail -n 1 /run/swarm-upgrade.log)"
  say "done"
}

check() {
  if read -r started <$work/returned && [ ! -e "/proc/$started/exe" ]; then
    say "exited yes"
  else
    say "exited no"
  fi
}

describe
for tool in cmp find flock ps setsid sha256sum ss tar timeout; do
  command -v $tool || fail "the command $tool is missing: install it"
done
(umask 077 && : >>$lock)
trap 'rm -rf $upload $upload.*' EXIT
trap 'exit 1' HUP INT TERM PIPE
acquire
find_node </dev/null
exec 9>&-
say "node $node"

while read -r request first second third; do
  acquire
  [ "$request" = inspect ] || require_ownership
  case $request in
    inspect) inspect </dev/null ;;
    offer) offer "$first" "$second" "$third" ;;
    stage) stage </dev/null ;;
    prepare) prepare "$first" "$second" </dev/null ;;
    swap | revert) run_swap "$request" "$first" </dev/null ;;
    check) check </dev/null ;;
    clean) { clean && say cleaned; } || fail "cannot delete the files in $work" ;;
    *) exit 1 ;;
  esac
  exec 9>&-
done
