# shellcheck shell=bash disable=SC2034 # the scripts that source this file read "full"
# Sets "full" to whether the script's Maven arguments can select tests of the full suite.
full=false
if [[ " $* " =~ \ (-P|--activate-profiles)[\ =]?([^\ ]*,)?full[,\ ] || " $*" == *' -Dit.test='* ]]; then
  full=true
fi
