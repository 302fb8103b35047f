package dev.swarm.core.base.docker;

import java.util.Locale;
import java.util.regex.Pattern;

/** Names the images that the managers store: {@code pushed.swarm/NAME:TAG@DIGEST}. */
public final class PushedReference {
  /** Takes the place of a registry's host. DNS has no such top-level domain. */
  public static final String PREFIX = "pushed.swarm/";

  /** Part of the warning that a plain name resolved to a pushed image. Clients match on it. */
  public static final String CHOSEN = "uses the pushed image";

  private static final Pattern ON_NODE =
      Pattern.compile("127\\.0\\.0\\.1:\\d+/" + Pattern.quote(PREFIX) + ".*");

  private PushedReference() {}

  /**
   * Whether this is the name of a pushed image in a node's engine. Its digest is the manifest's.
   */
  public static boolean isOnNode(String reference) {
    return ON_NODE.matcher(reference).matches();
  }

  public static boolean isPushed(String reference) {
    return reference.startsWith(PREFIX);
  }

  /** Returns the name and tag under which an image is pushed, without a digest. */
  public static String of(String image) {
    ImageReference given = ImageReference.parse(image).familiar();
    // A path cannot have a host's port or upper-case letters.
    String host = given.registry().toLowerCase(Locale.ROOT).replace(':', '_');
    String name = (host.isEmpty() ? "" : host + "/") + given.path();
    return (isPushed(name) ? name : PREFIX + name) + ":" + given.tag().orElse("latest");
  }
}
