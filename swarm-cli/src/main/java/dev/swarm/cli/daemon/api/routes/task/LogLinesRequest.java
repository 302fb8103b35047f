package dev.swarm.cli.daemon.api.routes.task;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.UnixTimestampCodec;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.wire.LogSearch;
import dev.swarm.core.report.log.LogPage;
import dev.swarm.core.report.log.LogView;
import docker.swarmkit.v1.LogSubscriptionOptions;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/** The parameters of a request for {@code log-lines}. */
record LogLinesRequest(LogSubscriptionOptions options, LogView view, LogPage.Position before) {
  static LogLinesRequest of(ApiExchange exchange) {
    Optional<String> domain = text(exchange, "domain").map(name -> name.toLowerCase(Locale.ROOT));
    LogSubscriptionOptions.Builder options =
        LogSubscriptionOptions.newBuilder()
            .setKept(true)
            .setFollow(exchange.strictFlag("follow"))
            .setAccessLog(domain.isPresent());
    time(exchange, "since").map(Durations::toWire).ifPresent(options::setSince);
    time(exchange, "until").map(Durations::toWire).ifPresent(options::setUntil);
    int seen = seen(exchange);
    Optional<LogPage.Position> before =
        time(exchange, "before").map(time -> new LogPage.Position(time, seen));
    if (options.getFollow() && (before.isPresent() || options.hasUntil())) {
      throw ApiErrorException.badRequest("cannot follow a log that ends: omit before and until");
    }
    return new LogLinesRequest(
        options.build(),
        new LogView(text(exchange, "search").orElse(""), domain),
        before.orElse(LogPage.Position.END));
  }

  private static Optional<String> text(ApiExchange exchange, String name) {
    Optional<String> text = exchange.parameter(name);
    if (text.orElse("").length() > LogSearch.CHARS_MAX) {
      throw ApiErrorException.badRequest(
          "the value for %s is longer than %d characters".formatted(name, LogSearch.CHARS_MAX));
    }
    return text;
  }

  private static Optional<Instant> time(ApiExchange exchange, String name) {
    return exchange.parameter(name).map(text -> UnixTimestampCodec.parse(name, text));
  }

  private static int seen(ApiExchange exchange) {
    String seen = exchange.parameter("seen").orElse("0");
    if (!seen.matches("[0-9]{1,6}")) {
      throw ApiErrorException.badRequest("invalid value for seen: give a number below 1000000");
    }
    return Integer.parseInt(seen);
  }
}
