package dev.swarm.cli.node.engineapi.json;

/** Thrown if a client's JSON has an invalid value. The message gives the field's path. */
public final class BadJson extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public BadJson(String message) {
    super(message);
  }

  static BadJson at(String path, String what) {
    return new BadJson("invalid request: " + (path.isEmpty() ? "" : path + ": ") + what);
  }
}
