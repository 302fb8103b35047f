#!/bin/bash
# guest-image.sh KERNEL_CACHE DIRECTORY
# Writes DIRECTORY/vmlinuz and DIRECTORY/initrd: Debian's kernel, its network modules and this
# machine's network tools. DIRECTORY/guest-init.sh becomes the first process. The kernel's package is
# downloaded and unpacked into KERNEL_CACHE, not installed.
set -euo pipefail
export PATH=$PATH:/usr/sbin:/sbin
cache=$1
cd "$2"

if [ ! -f "$cache/version" ]; then
  package=$(apt-cache depends linux-image-cloud-amd64 | awk '/Depends: linux-image/ { print $2 }')
  apt-get -qq -o Acquire::Retries=3 download "$package"
  mkdir -p "$cache"
  dpkg-deb -x "$package"*.deb "$cache"
  # Newer packages have their modules under /usr.
  [ -e "$cache/lib" ] || ln -s usr/lib "$cache/lib"
  depmod -b "$cache" "${package#linux-image-}"
  echo "${package#linux-image-}" >"$cache/version"
fi
version=$(cat "$cache/version")
cp "$cache/boot/vmlinuz-$version" vmlinuz

root=$PWD/root
mkdir -p "$root"/{bin,sbin,etc,dev,proc,sys,run,tmp,var,"lib/modules/$version"}
ln -s ../run "$root/var/run"
echo 'root:x:0:0::/:/bin/bash' >"$root/etc/passwd"
cp /etc/protocols "$root/etc" || true
install guest-init.sh "$root/init"
(
  cd "$cache/lib/modules/$version"
  cp -r --parents modules.* kernel/{crypto,lib,drivers/virtio,drivers/char/virtio_console*} \
    kernel/drivers/net/{veth,vxlan}* kernel/net/{802,llc,bridge,ipv4,ipv6,netfilter,xfrm} \
    "$root/lib/modules/$version"
)
cp /bin/busybox "$root/bin"
for name in bash ip bridge nft conntrack sysctl nsenter unshare tcpdump modprobe; do
  program=$(command -v $name)
  cp "$program" "$root/bin"
  ldd "$program" | grep -o '/[^ ]*'
done | sort -u | xargs cp -L --parents -t "$root"
ln -s ../bin/modprobe "$root/sbin"
for name in $(/bin/busybox --list); do
  [ -e "$root/bin/$name" ] || ln -s busybox "$root/bin/$name"
done
(cd "$root" && find . | /bin/busybox cpio -o -H newc) >initrd
rm -r "$root"
