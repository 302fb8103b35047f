package dev.swarm.cli.e2e.lab;

import java.util.List;
import java.util.Locale;

/** Where the newest Docker Engine keeps its images. */
public enum ImageStore {
  /** A graph driver, which is the default before Engine 29. */
  CLASSIC,
  CONTAINERD;

  /** Returns the store of engines for which a test selects none: {@code -Dswarm.e2e.store}. */
  static ImageStore configured() {
    return valueOf(System.getProperty("swarm.e2e.store", "classic").toUpperCase(Locale.ROOT));
  }

  List<String> options() {
    return List.of("--feature", "containerd-snapshotter=" + (this == CONTAINERD));
  }
}
