package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script replaces {@code ip}, {@code iptables} and {@code nft}. */
class SwarmModeLeftoversTest {
  /** Lists a host after a crash of dockerd, and records all changes. */
  private static final String TOOL =
      """
      cd "$0"
      vni='-p udp -m udp --dport 4789 -m u32 --u32 "0x0>>0x16&0x3c@0xc&0xffffff00=0x100100"'
      case "$*" in
      nsenter*show*) echo '9: vxlan0@if9: <BROADCAST,UP> mtu 1450 master br0' ;;
      *'link show'*) echo '4: flannel.1: <UP> mtu 1450'; echo '5: vx-001001-abcde: <UP> mtu 1450' ;;
      *'nat -S')
        echo '-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER-INGRESS'
        echo '-A DOCKER-INGRESS -p tcp -m tcp --dport 80 -j DNAT --to-destination 172.18.0.2:80'
        echo '-A DOCKER-INGRESS -j RETURN' ;;
      *'filter -S')
        echo "-A INPUT $vni -j DROP"
        echo '-A INPUT -p udp -m udp --dport 4789 -j ACCEPT' ;;
      *'mangle -S')
        echo "-A OUTPUT $vni -j MARK --set-xmark 0xd0c4e3/0xffffffff"
        echo '-A OUTPUT -j MARK --set-xmark 0x1/0xffffffff' ;;
      *'policy list')
        echo 'src 192.0.2.1/32 dst 192.0.2.2/32 proto udp dport 4789 \\ dir out priority 0 \\ mark 0xd0c4e3/0xffffffff \\ tmpl'
        echo 'src 192.0.2.1/32 dst 192.0.2.3/32 proto udp dport 4789 \\ dir out priority 0 \\ mark 0x2/0xffffffff \\ tmpl' ;;
      'nft list tables') echo 'table ip docker-bridges'; echo 'table ip docker-overlay' ;;
      *-restore*) grep -e ^-D >>changes ;;
      *) echo "$*" >>changes; test ! -e failing ;;
      esac
      """;

  private final Path directory;
  private final SwarmModeLeftovers leftovers;

  SwarmModeLeftoversTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    List<String> prefix = List.of("sh", "-c", TOOL, directory.toString());
    leftovers = new SwarmModeLeftovers(new KernelPrograms(prefix, Thread::startVirtualThread));
    Files.createDirectory(directory.resolve("netns"));
    for (String name : List.of("1-abcde12345", "0123456789ab", "default")) {
      Files.createFile(directory.resolve("netns").resolve(name));
    }
  }

  private String changes() throws IOException {
    return Files.readString(directory.resolve("changes"))
        .replace(directory.toString(), "")
        .replaceAll("-p udp -m udp .*\"", "VNI");
  }

  @Test
  void onlyTheDevicesRulesAndPoliciesOfSwarmModeAreRemoved() throws IOException {
    leftovers.remove(directory);

    assertEquals(
        """
        nsenter --net=/netns/1-abcde12345 -- ip link delete dev vxlan0
        ip link delete dev vx-001001-abcde
        -D DOCKER-INGRESS -p tcp -m tcp --dport 80 -j DNAT --to-destination 172.18.0.2:80
        -D INPUT VNI -j DROP
        -D OUTPUT VNI -j MARK --set-xmark 0xd0c4e3/0xffffffff
        ip xfrm policy delete src 192.0.2.1/32 dst 192.0.2.2/32 proto udp dport 4789 dir out \
        mark 0xd0c4e3 mask 0xffffffff
        nft delete table ip docker-overlay
        """,
        changes());
  }

  @Test
  void failureIsReportedAfterTheOtherRemovals() throws IOException {
    Files.createFile(directory.resolve("failing"));

    KernelException error = assertThrows(KernelException.class, () -> leftovers.remove(directory));

    assertTrue(String.valueOf(error.getMessage()).contains("ip link delete dev vxlan0"));
    assertTrue(changes().contains("-D DOCKER-INGRESS"));
  }
}
