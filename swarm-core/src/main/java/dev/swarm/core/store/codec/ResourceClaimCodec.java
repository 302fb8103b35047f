package dev.swarm.core.store.codec;

import dev.swarm.core.model.Claim;
import java.util.List;

/** Converts generic resource claims to and from their Raft log messages. */
final class ResourceClaimCodec {
  private ResourceClaimCodec() {}

  static List<dev.swarm.log.v1.Claim> encode(List<Claim> claims) {
    return claims.stream()
        .map(claim ->
            dev.swarm.log.v1.Claim.newBuilder()
                .setKind(claim.kind())
                .setName(claim.name())
                .setCount(claim.count())
                .build())
        .toList();
  }

  static List<Claim> decode(List<dev.swarm.log.v1.Claim> stored) {
    return stored.isEmpty()
        ? List.of()
        : stored.stream()
            .map(one -> new Claim(one.getKind(), one.getName(), one.getCount()))
            .toList();
  }
}
