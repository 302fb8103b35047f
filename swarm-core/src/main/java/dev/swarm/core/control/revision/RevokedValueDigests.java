package dev.swarm.core.control.revision;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.IdSource;
import dev.swarm.v1.RevokedValues;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Remembers the values that a secret's rotations replaced, as keyed digests. Without them,
 * redeploying a Compose file that still has the old value would undo the rotation.
 */
final class RevokedValueDigests {
  private static final int DIGESTS_MAX = 100;
  private static final int KEY_BYTES = 32;
  private static final String ALGORITHM = "HmacSHA256";

  private RevokedValueDigests() {}

  static boolean contains(RevokedValues values, ByteString data) {
    return values.getDigestsCount() > 0
        && values.getDigestsList().contains(digest(values.getKey(), data));
  }

  static RevokedValues with(RevokedValues values, List<ByteString> revoked, IdSource ids) {
    ByteString key =
        values.getKey().isEmpty() ? ByteString.copyFrom(ids.secret(KEY_BYTES)) : values.getKey();
    List<ByteString> digests = new ArrayList<>(values.getDigestsList());
    revoked.forEach(data -> digests.add(digest(key, data)));
    while (digests.size() > DIGESTS_MAX) {
      // Keep the first value: a Compose file that was never updated still has it.
      digests.remove(1);
    }
    return RevokedValues.newBuilder().setKey(key).addAllDigests(digests).build();
  }

  private static ByteString digest(ByteString key, ByteString data) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key.toByteArray(), ALGORITHM));
      return ByteString.copyFrom(mac.doFinal(data.toByteArray()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime has no " + ALGORITHM, e);
    }
  }
}
