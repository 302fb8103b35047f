package dev.swarm.core.network.kernel;

import java.util.List;

/**
 * Constants and kernel probes for encrypting overlay networks with IPsec. As in Docker, VXLAN
 * datagrams are wrapped in ESP in transport mode, without key negotiation.
 */
public final class Ipsec {
  /**
   * The firewall mark that selects datagrams for encryption and identifies this daemon's xfrm
   * policies.
   */
  static final String MARK = "0x53574d";

  /** The reqid that identifies this daemon's xfrm states. It is never sent to a peer. */
  static final int REQUEST_ID = 0x53574d;

  /** The bytes that ESP adds: SPI, sequence number, IV, padding length, next header and ICV. */
  private static final int ESP_OVERHEAD = 26;

  private static final int ESP_ALIGNMENT = 4;

  private Ipsec() {}

  /**
   * A command whose exit code shows whether the kernel has a feature that encryption needs. It runs
   * in a temporary network namespace, and needs root.
   *
   * @param input for the command's standard input
   * @param failure the meaning of a failure, with its remedy
   */
  public record Probe(List<String> command, String input, String failure) {
    public Probe {
      command = List.copyOf(command);
    }
  }

  /**
   * Returns commands that test whether the host supports encrypted overlays. Must not load protobuf
   * classes, because the CLI calls this method.
   */
  public static List<Probe> probes() {
    return List.of(
        new Probe(
            List.of("unshare", "--net", "ip", "-batch", "-"),
            XfrmCommands.sample(),
            "the kernel does not support IPsec (ESP with AES-GCM); use a kernel with the modules"
                + " xfrm_user, esp4, gcm and seqiv"),
        new Probe(
            List.of("unshare", "--net", "nft", "-f", "-"),
            IpsecRules.host(1, List.of(1, 2)).script() + IpsecRules.overlay().script(),
            "nftables rejects the rules that block unencrypted traffic; use a kernel with"
                + " CONFIG_NF_TABLES_INET and CONFIG_NF_TABLES_BRIDGE"));
  }

  /** The MTU of an encrypted network that would have {@code plainMtu} without encryption. */
  public static int mtu(int plainMtu) {
    return (plainMtu - ESP_OVERHEAD) / ESP_ALIGNMENT * ESP_ALIGNMENT;
  }
}
