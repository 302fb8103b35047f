package dev.swarm.core.network.kernel;

import dev.swarm.core.Sha256;
import java.util.HexFormat;

/**
 * Computes a short hash of an nftables rule. Each rule carries its hash as a comment, so rules can
 * be compared without their text, which each nft version formats differently.
 */
final class NftRuleHasher {
  private static final int BYTES = 8;

  private NftRuleHasher() {}

  static String of(String text) {
    return HexFormat.of().formatHex(Sha256.of(text), 0, BYTES);
  }
}
