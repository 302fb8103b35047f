package dev.swarm.cli.embed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.net.IpLiteral;
import java.net.InetAddress;
import java.util.Optional;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Compares the libraries' parser with the JDK's, which only this module may call. Stored
 * constraints must match the same nodes as in earlier releases.
 */
class IpLiteralProperties {
  @Provide
  Arbitrary<String> texts() {
    Arbitrary<String> ipv4 =
        joined(".", 5, "0", "1", "10", "010", "255", "256", "65535", "65536", "16777216", "");
    Arbitrary<String> ipv6 = joined(":", 8, "", "", "0", "1", "ffff", "fE80", "12345", "10.0.0.1");
    Arbitrary<String> other =
        Arbitraries.of(
            "localhost",
            "dead.beef",
            "4294967295",
            "4294967296",
            "0x7f.1",
            "::1",
            "::ffff:1.2.3.4",
            "g::1",
            "1.2.3.4:80",
            "-1",
            "+1",
            "1\n",
            "\u0661",
            "0000000000000001");
    Arbitrary<String> frames =
        Arbitraries.of("@", "@", "@", "@", "[@]", "[@", "@]", "@%1", "@%lo", "@%none", "@%", " @");
    return Combinators.combine(frames, Arbitraries.oneOf(ipv4, ipv6, other))
        .as((frame, text) -> frame.replace("@", text));
  }

  private static Arbitrary<String> joined(String separator, int most, String... parts) {
    return Arbitraries.of(parts).list().ofMaxSize(most).map(list -> String.join(separator, list));
  }

  @Property(tries = 30_000, seed = "1")
  void acceptsExactlyWhatTheJdkAccepts(@ForAll("texts") String text) {
    assertEquals(ofLiteral(text), IpLiteral.parse(text).map(InetAddress::toString));
  }

  /** The text of an address from a name lookup would include that name. */
  private static Optional<String> ofLiteral(String text) {
    try {
      return Optional.of(InetAddress.ofLiteral(text).toString());
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
