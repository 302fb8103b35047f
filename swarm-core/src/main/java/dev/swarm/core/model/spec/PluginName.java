package dev.swarm.core.model.spec;

/** Compares the names of Docker Engine's managed plugins. */
public final class PluginName {
  /** The type of a secret driver in a node's description, as Docker reports it. */
  public static final String SECRET_DRIVER_TYPE = "secretprovider";

  private PluginName() {}

  /** Returns the name as the engine lists it: with a tag, and without Docker Hub's prefix. */
  public static String normalize(String name) {
    String familiar = name.replaceFirst("^(index\\.)?docker\\.io/(library/)?", "");
    return familiar.lastIndexOf(':') > familiar.lastIndexOf('/') ? familiar : familiar + ":latest";
  }
}
