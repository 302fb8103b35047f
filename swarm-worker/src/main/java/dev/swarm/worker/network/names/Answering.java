package dev.swarm.worker.network.names;

import dev.swarm.core.names.Answer;
import dev.swarm.core.names.Names;
import dev.swarm.core.names.Question;
import dev.swarm.core.network.Ipv4;
import dev.swarm.worker.network.names.Forwarder.Transport;
import dev.swarm.worker.network.names.Query.Received;
import dev.swarm.worker.network.names.Servers.Server;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Rcode;

/**
 * Handles DNS queries from containers: answers swarm names, and forwards the rest to upstream
 * servers. Thread-safe.
 */
final class Answering {
  private static final Logger LOG = LoggerFactory.getLogger(Answering.class);
  private static final int STREAM_BYTES_MAX = 65_535;

  private final Lookup lookup;
  private final Function<Answer.Elsewhere, List<Server>> servers;
  private final Forwarder forwarder;
  private final RandomGenerator random;

  /** Resolves a query locally; see {@link Names#answer}. */
  interface Lookup {
    Answer answer(String network, Ipv4 asking, Question question, int turn);
  }

  /** The action for a received message: reply, ignore or forward. */
  sealed interface Outcome {
    record Reply(byte[] bytes) implements Outcome {}

    record Silence() implements Outcome {}

    /** The query must be forwarded to upstream servers, which blocks. */
    record Ask(Query query, Answer.Elsewhere elsewhere, Transport transport) implements Outcome {}
  }

  /**
   * Creates a handler.
   *
   * @param names supplies the current DNS records
   * @param random rotates the addresses in each answer
   */
  Answering(Supplier<Names> names, Servers servers, Forwarder forwarder, RandomGenerator random) {
    this(
        (network, asking, question, turn) -> names.get().answer(network, asking, question, turn),
        servers::of,
        forwarder,
        random);
  }

  Answering(
      Lookup lookup,
      Function<Answer.Elsewhere, List<Server>> servers,
      Forwarder forwarder,
      RandomGenerator random) {
    this.lookup = lookup;
    this.servers = servers;
    this.forwarder = forwarder;
    this.random = random;
  }

  /** Parses a message and decides how to handle it. Does not block. */
  Outcome hear(String network, Ipv4 asking, byte[] message, Transport transport) {
    return switch (Query.read(message)) {
      case Received.Nothing _ -> new Outcome.Silence();
      case Received.Refused(byte[] reply) -> new Outcome.Reply(reply);
      case Received.Asked(Query query) -> answer(network, asking, query, transport);
    };
  }

  private Outcome answer(String network, Ipv4 asking, Query query, Transport transport) {
    Question question = query.question();
    if (query.isTransfer()) {
      return new Outcome.Reply(failure(query, Rcode.NOTIMP));
    }
    Answer answer;
    try {
      answer = lookup.answer(network, asking, question, random.nextInt());
    } catch (RuntimeException fault) {
      LOG.error("cannot answer DNS query {}", question, fault);
      return new Outcome.Reply(failure(query, Rcode.SERVFAIL));
    }
    if (answer instanceof Answer.Elsewhere elsewhere) {
      return new Outcome.Ask(query, elsewhere, transport);
    }
    int bytesMax =
        switch (transport) {
          case UDP -> query.bytesMax();
          case TCP -> STREAM_BYTES_MAX;
        };
    return new Outcome.Reply(Replies.of(query, answer, bytesMax));
  }

  /** Forwards a query to the container's upstream servers and returns the response. Blocks. */
  byte[] ask(Outcome.Ask ask) {
    return forwarder.ask(ask.query(), servers.apply(ask.elsewhere()), ask.transport());
  }

  /** Returns SERVFAIL, for use when too many queries are being forwarded. */
  static byte[] busy(Outcome.Ask ask) {
    return failure(ask.query(), Rcode.SERVFAIL);
  }

  private static byte[] failure(Query query, int code) {
    return Replies.failure(query.header(), Optional.of(query.asked()), code);
  }
}
