#!/bin/bash
# engine-root.sh ROOTS NAME
# Builds ROOTS/NAME, a Debian root filesystem with a container engine, unless it exists.
set -euo pipefail
root=$1/$2
case $2 in
  DOCKER) suite=sid packages=docker.io,docker-cli ;;
  CLOUD) suite=sid packages=docker.io,docker-cli,docker-buildx,systemd,dbus,libpam-systemd,openssh-client,openssh-server,sudo,busybox-static ;;
  PODMAN) suite=trixie packages=podman,runc,aardvark-dns ;;
esac

[ ! -d "$root" ] || exit 0
mkdir -p "$1"
rm -rf "$root.unfinished"
mmdebstrap --quiet --variant=minbase \
  --include="$packages,iptables,nftables,iproute2,procps,conntrack" \
  --keyring=/usr/share/keyrings/debian-archive-keyring.gpg \
  --aptopt='Apt::Install-Recommends "false"' --aptopt='Acquire::Check-Valid-Until "false"' \
  "$suite" "$root.unfinished"
touch "$root.unfinished/etc/resolv.conf"
mv "$root.unfinished" "$root"
