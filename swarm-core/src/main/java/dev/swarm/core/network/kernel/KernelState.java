package dev.swarm.core.network.kernel;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The desired or actual kernel configuration of a node's overlay networks.
 *
 * @param namespaces by name; {@link #HOST} includes only the objects that the daemon manages
 */
public record KernelState(SortedMap<String, Namespace> namespaces) {
  /** The key of the host's own network namespace, which has no name. */
  public static final String HOST = "";

  public static final KernelState EMPTY = new KernelState(new TreeMap<>());

  public KernelState {
    namespaces = Collections.unmodifiableSortedMap(namespaces);
  }

  /** Returns a namespace's state, or an empty state if it does not exist. */
  public Namespace of(String name) {
    return namespaces.getOrDefault(name, Namespace.EMPTY);
  }
}
