package dev.swarm.cli.client.command.spec;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Resolves network, secret and config names to IDs. Every call sends a request to the daemon. */
public interface ObjectIdResolver {
  /** Returns the ID of the swarm network with the given name or ID. */
  String networkId(String name) throws IOException;

  /** Maps secret names to IDs, omitting unknown names. */
  Map<String, String> secretIds(List<String> names) throws IOException;

  /** Maps config names to IDs, omitting unknown names. */
  Map<String, String> configIds(List<String> names) throws IOException;
}
