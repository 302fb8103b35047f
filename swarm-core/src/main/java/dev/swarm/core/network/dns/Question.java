package dev.swarm.core.network.dns;

import dev.swarm.core.network.view.Ipv4;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A DNS query's name and record type.
 *
 * @param name in lower case, without the trailing dot
 */
public record Question(String name, Kind kind) {
  private static final String REVERSE = ".in-addr.arpa";

  /** The record type, grouped by how the resolver handles it. */
  public enum Kind {
    /** A: IPv4 addresses. */
    ADDRESS,
    /** PTR: the name of an address. */
    POINTER,
    /** AAAA and MX: a name in the swarm has none, so that clients fall back to its A records. */
    EMPTY,
    /**
     * Any other type, such as TXT or SRV. As in Docker, these queries are left to the container's
     * DNS servers, even for a name in the swarm.
     */
    OTHER
  }

  public Question {
    name = name.toLowerCase(Locale.ROOT);
  }

  /** Returns the address of a PTR query: {@code 5.1.0.10.in-addr.arpa} is 10.0.1.5. */
  Optional<Ipv4> pointed() {
    if (kind != Kind.POINTER || !name.endsWith(REVERSE)) {
      return Optional.empty();
    }
    List<String> parts =
        new ArrayList<>(
            List.of(name.substring(0, name.length() - REVERSE.length()).split("\\.", -1)));
    Collections.reverse(parts);
    return Ipv4.parse(String.join(".", parts));
  }
}
