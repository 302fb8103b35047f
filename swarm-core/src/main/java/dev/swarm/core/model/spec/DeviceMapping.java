package dev.swarm.core.model.spec;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A host device for a container, in the syntax of {@code docker run --device}.
 *
 * @param source a path on the host, or a Container Device Interface (CDI) name
 * @param target the path in the container
 * @param permissions some of the letters {@code rwm}
 */
public record DeviceMapping(String source, String target, String permissions) {
  /** The engine's device driver for CDI names. */
  public static final String CDI_DRIVER = "cdi";

  private static final String PATH = "(/[^:,\\p{Cntrl}]{1,1024})";
  private static final Pattern PATHS =
      Pattern.compile(PATH + "(?::" + PATH + ")?(?::([rwm]{1,3}))?");
  private static final Pattern CDI_NAME =
      Pattern.compile("[a-zA-Z][\\w.-]{0,255}/[\\w.-]{1,63}=[\\w.:-]{1,255}");

  /**
   * Parses {@code HOST_PATH[:CONTAINER_PATH][:PERMISSIONS]} or a CDI name.
   *
   * @throws IllegalArgumentException if the text is neither
   */
  public static DeviceMapping parse(String text) {
    if (CDI_NAME.matcher(text).matches()) {
      return new DeviceMapping(text, text, "rwm");
    }
    Matcher paths = PATHS.matcher(text);
    if (!paths.matches()) {
      throw new IllegalArgumentException(
          "a device must be like /dev/fuse, /dev/sdb:/dev/xvdb:rw or vendor.com/class=name");
    }
    return new DeviceMapping(
        paths.group(1),
        paths.group(2) == null ? paths.group(1) : paths.group(2),
        paths.group(3) == null ? "rwm" : paths.group(3));
  }

  public boolean isCdiName() {
    return !source.startsWith("/");
  }
}
