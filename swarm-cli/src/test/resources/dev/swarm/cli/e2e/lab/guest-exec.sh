#!/bin/bash
# guest-exec.sh COMMAND [ARGUMENT...]
# Runs a command in the guest, and forwards its input, output and exit code. Fields end with NUL.
cd "${0%/*}" || exit
IFS= read -rd '' input
exec 3>port.in 4<port.out 5>lock
flock 5
printf '%s\0' $$ $# "$input" "$@" >&3
# Skips the response to an earlier caller that timed out.
while mapfile -d '' -n 4 -u 4 response && [ ${#response[@]} = 4 ]; do
  if [ "${response[0]}" = $$ ]; then
    printf %s "${response[2]}"
    printf %s "${response[3]}" >&2
    exit "${response[1]}"
  fi
done
echo "the guest has stopped" >&2
exit 125
