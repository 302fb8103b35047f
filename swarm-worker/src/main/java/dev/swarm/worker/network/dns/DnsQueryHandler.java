package dev.swarm.worker.network.dns;

import dev.swarm.core.network.dns.Answer;
import dev.swarm.core.network.dns.Names;
import dev.swarm.core.network.dns.Question;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.worker.network.dns.DnsForwarder.Transport;
import dev.swarm.worker.network.dns.DnsQuery.ParseResult;
import dev.swarm.worker.network.dns.UpstreamSelector.Server;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles DNS queries from containers: answers swarm names, and forwards the rest to upstream
 * servers. Thread-safe.
 */
final class DnsQueryHandler {
  private static final Logger LOG = LoggerFactory.getLogger(DnsQueryHandler.class);
  private static final int STREAM_BYTES_MAX = 65_535;

  private final Lookup lookup;
  private final Function<Answer.Elsewhere, List<Server>> servers;
  private final DnsForwarder dnsForwarder;
  private final RandomGenerator random;

  /** Looks up a DNS question among the swarm's service, task and container names. */
  interface Lookup {
    Answer answer(String network, Ipv4 asking, Question question, int turn);
  }

  sealed interface Outcome {
    record Reply(byte[] bytes) implements Outcome {}

    record Ignore() implements Outcome {}

    /** The query must be forwarded to upstream servers, which blocks. */
    record Forward(DnsQuery query, Answer.Elsewhere elsewhere, Transport transport)
        implements Outcome {}
  }

  /**
   * Creates a handler.
   *
   * @param names supplies the current DNS records
   * @param random rotates the addresses in each answer
   */
  DnsQueryHandler(
      Supplier<Names> names,
      UpstreamSelector upstreamSelector,
      DnsForwarder dnsForwarder,
      RandomGenerator random) {
    this(
        (network, asking, question, turn) -> names.get().answer(network, asking, question, turn),
        upstreamSelector::of,
        dnsForwarder,
        random);
  }

  DnsQueryHandler(
      Lookup lookup,
      Function<Answer.Elsewhere, List<Server>> servers,
      DnsForwarder dnsForwarder,
      RandomGenerator random) {
    this.lookup = lookup;
    this.servers = servers;
    this.dnsForwarder = dnsForwarder;
    this.random = random;
  }

  /** Returns a handler for other names. */
  DnsQueryHandler with(Lookup other) {
    return new DnsQueryHandler(other, servers, dnsForwarder, random);
  }

  /** Decides whether to answer, forward or ignore a DNS message. Does not block. */
  Outcome handle(String network, Ipv4 asking, byte[] message, Transport transport) {
    return switch (DnsQuery.read(message)) {
      case ParseResult.Nothing nothing -> new Outcome.Ignore();
      case ParseResult.Refused(byte[] reply) -> new Outcome.Reply(reply);
      case ParseResult.Asked(DnsQuery dnsQuery) -> answer(network, asking, dnsQuery, transport);
    };
  }

  private Outcome answer(String network, Ipv4 asking, DnsQuery dnsQuery, Transport transport) {
    Question question = dnsQuery.question();
    if (dnsQuery.isTransfer()) {
      return new Outcome.Reply(DnsResponseEncoder.failure(dnsQuery, DnsWire.NOTIMP));
    }
    Answer answer;
    try {
      answer = lookup.answer(network, asking, question, random.nextInt());
    } catch (RuntimeException failure) {
      LOG.error("cannot answer DNS query {}", question, failure);
      return new Outcome.Reply(DnsResponseEncoder.failure(dnsQuery, DnsWire.SERVFAIL));
    }
    if (answer instanceof Answer.Elsewhere elsewhere) {
      return new Outcome.Forward(dnsQuery, elsewhere, transport);
    }
    int bytesMax =
        switch (transport) {
          case UDP -> dnsQuery.bytesMax();
          case TCP -> STREAM_BYTES_MAX;
        };
    return new Outcome.Reply(DnsResponseEncoder.of(dnsQuery, answer, bytesMax));
  }

  /** Forwards a query to the container's upstream servers and returns the response. Blocks. */
  byte[] forward(Outcome.Forward forward) {
    return dnsForwarder.ask(
        forward.query(), servers.apply(forward.elsewhere()), forward.transport());
  }

  /** Returns SERVFAIL, for use when too many queries are being forwarded. */
  static byte[] busy(Outcome.Forward forward) {
    return DnsResponseEncoder.failure(forward.query(), DnsWire.SERVFAIL);
  }
}
