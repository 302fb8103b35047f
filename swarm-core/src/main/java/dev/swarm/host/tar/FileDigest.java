package dev.swarm.host.tar;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The digest by which a client and a node compare their files. */
public final class FileDigest {
  private FileDigest() {}

  public static MessageDigest start() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JVM lacks SHA-256", e);
    }
  }
}
