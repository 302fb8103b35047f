package dev.swarm.core.model.spec;

/** The images of the programs that a swarm runs for itself, unless a setting names others. */
public enum DefaultImage {
  /** Version 2.11.4 drops each request header that has an underscore, which breaks applications. */
  CADDY("caddy:2.11.3", "caddy:2.11.2"),
  RESTIC("restic/restic:0.18.1", "restic/restic:0.18.1");

  /** The value of a setting that follows the releases of Swarm. */
  public static final String SETTING = "default";

  private final String reference;
  private final String atLevel9;

  DefaultImage(String reference, String atLevel9) {
    this.reference = reference;
    this.atLevel9 = atLevel9;
  }

  public String reference() {
    return reference;
  }

  /** Returns the image that a setting stands for. */
  public String resolve(String setting) {
    return setting.equals(SETTING) ? reference : setting;
  }

  /** Returns the setting for an image that may have been written down as the default. */
  public String settingFor(String image) {
    return image.equals(atLevel9) ? SETTING : image;
  }
}
