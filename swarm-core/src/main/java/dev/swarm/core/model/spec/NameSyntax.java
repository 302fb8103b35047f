package dev.swarm.core.model.spec;

import dev.swarm.core.Sha256;
import java.util.Collection;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The names that a swarm accepts for its objects, and the names that it derives for those that only
 * Docker Compose accepts.
 *
 * <p>A derived name is the beginning of the original, which keeps the stack's prefix, and a hash of
 * the whole: {@code shop_laravel.test} becomes {@code shop_laravel-test-HASH}. Deployed stacks find
 * their objects by these names, so the derivation must never change.
 */
public enum NameSyntax {
  /** For services and networks, whose names must resolve in DNS. */
  DNS_LABEL(63, "a-zA-Z0-9_-"),

  /** For secrets and configs, whose names become file names. */
  FILE_NAME(64, "a-zA-Z0-9_.-");

  private static final int HASH_LENGTH = 8;

  private final int lengthMax;
  private final Pattern valid;
  private final Pattern invalidCharacter;

  NameSyntax(int lengthMax, String characters) {
    this.lengthMax = lengthMax;
    valid = Pattern.compile("[a-zA-Z0-9](?:[" + characters + "]*[a-zA-Z0-9])?");
    invalidCharacter = Pattern.compile("[^" + characters + "]");
  }

  public int lengthMax() {
    return lengthMax;
  }

  public boolean accepts(String name) {
    return name.length() <= lengthMax && valid.matcher(name).matches();
  }

  /**
   * Returns a name itself if it is valid, and else its derived name. The hash ignores case, because
   * a DNS query has lost it. An empty name stays empty, for the managers to reject.
   */
  public String derive(String name) {
    return name.isEmpty() || accepts(name) ? name : withHash(name, lowerCase(name));
  }

  /**
   * Like {@link #derive(String)}, for networks, secrets and configs, whose names must differ in
   * more than case. Of the names that do not, only the one in lower case stays.
   */
  public String derive(String name, Collection<String> others) {
    boolean collides =
        !name.equals(lowerCase(name))
            && others.stream()
                .anyMatch(other -> other.equalsIgnoreCase(name) && !other.equals(name));
    return collides ? withHash(name, name) : derive(name);
  }

  private String withHash(String name, String hashed) {
    String readable = invalidCharacter.matcher(name).replaceAll("-").replaceFirst("^[_.-]+", "");
    String start = readable.substring(0, Math.min(readable.length(), lengthMax - HASH_LENGTH - 1));
    String separator = start.isEmpty() || start.endsWith("-") ? "" : "-";
    return start + separator + Sha256.hex(hashed).substring(0, HASH_LENGTH);
  }

  private static String lowerCase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
