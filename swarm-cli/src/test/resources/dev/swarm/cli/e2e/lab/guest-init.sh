#!/bin/bash
# The guest's first process. Runs the commands that guest-exec.sh sends, one at a time.
export PATH=/bin
mount -t proc proc /proc
mount -t sysfs sysfs /sys
mount -t devtmpfs devtmpfs /dev
modprobe -a virtio_pci virtio_console
until [ -e /dev/vport0p1 ]; do sleep 0.1; done
exec 3<>/dev/vport0p1
echo "guest is ready"

while :; do
  # A read fails until the port is connected.
  IFS= read -rd '' id <&3 || continue
  IFS= read -rd '' count <&3
  IFS= read -rd '' input <&3
  mapfile -d '' -n "$count" -u 3 command
  printf %s "$input" >/tmp/in
  "${command[@]}" </tmp/in >/tmp/out 2>/tmp/err 3>&-
  code=$?
  IFS= read -rd '' out </tmp/out
  IFS= read -rd '' err </tmp/err
  printf '%s\0' "$id" $code "$out" "$err" >&3
done
