package dev.swarm.core.report.log;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.wire.LogSearch;
import docker.swarmkit.v1.LogMessage;
import java.util.Optional;
import java.util.regex.Pattern;

/** Decides which log lines a reader sees, and with which text. */
public final class LogView {
  private static final int LINE_BYTES_MAX = 16 << 10;
  private static final Pattern SPACES = Pattern.compile(" {2,}");

  private final String wanted;
  private final LogSearch search;
  private final Optional<String> domain;

  /** With a {@code domain}, the lines are an access log, and only that domain's requests show. */
  public LogView(String wanted, Optional<String> domain) {
    this.wanted = wanted;
    this.domain = domain;
    search = new LogSearch(domain.isPresent() ? withSingleSpaces(wanted) : wanted);
  }

  /** Returns a text that each shown line has on its node, which can then omit the other lines. */
  public String searchOnNodes() {
    return domain.map(name -> name.replace("*", "")).orElse(wanted);
  }

  /** Returns the line as the reader sees it, or empty if it does not match. */
  public Optional<LogMessage> show(LogMessage line) {
    if (domain.isEmpty()) {
      return search.passes(line) ? Optional.of(shortened(line)) : Optional.empty();
    }
    return AccessRequest.parse(line.getData().toStringUtf8())
        .filter(request -> request.isFor(domain.get()))
        .map(request -> request.describe(domain.get()))
        .filter(text -> search.isIn(withSingleSpaces(text)))
        .map(text -> shortened(line.toBuilder().setData(ByteString.copyFromUtf8(text)).build()));
  }

  /** Two spaces separate a request's fields, but a reader types one, as in "404 GET". */
  private static String withSingleSpaces(String text) {
    return SPACES.matcher(text).replaceAll(" ");
  }

  private static LogMessage shortened(LogMessage line) {
    ByteString data = line.getData();
    if (data.size() <= LINE_BYTES_MAX) {
      return line;
    }
    String rest = "… (" + (data.size() - LINE_BYTES_MAX) + " more bytes)";
    return line.toBuilder()
        .setData(data.substring(0, LINE_BYTES_MAX).concat(ByteString.copyFromUtf8(rest)))
        .build();
  }
}
