package dev.swarm.core.report.log;

import dev.swarm.core.model.WireMarker;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.model.wire.LogCursor;
import docker.swarmkit.v1.LogMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Says why a log lacks lines.
 *
 * @param nodeId empty if the reason concerns no single node
 */
public record MissingLines(String nodeId, String reason) {
  private static final int REASON_BYTES_MAX = 500;
  private static final Pattern ABOUT_NODE = Pattern.compile("node (\\S+) (.*)");

  /** Reads a line for which {@link LogCursor#isGap} holds. */
  public static MissingLines of(LogMessage notice) {
    String text = notice.getData().substring(LogCursor.GAP_PREFIX.length()).toStringUtf8().strip();
    String reason = text.endsWith(")") ? text.substring(0, text.length() - 1) : text;
    return new MissingLines(notice.getContext().getNodeId(), Excerpt.of(reason, REASON_BYTES_MAX));
  }

  /** Reads the error that ends an incomplete log. Returns an empty list for any other error. */
  public static List<MissingLines> inError(String error) {
    if (!WireMarker.INCOMPLETE_LOGS.isIn(error)) {
      return List.of();
    }
    List<MissingLines> all = new ArrayList<>();
    for (String reason : error.substring(error.lastIndexOf(": ") + 1).strip().split(", ", -1)) {
      Matcher node = ABOUT_NODE.matcher(reason);
      all.add(
          node.matches()
              ? new MissingLines(node.group(1), "the node " + node.group(2))
              : new MissingLines("", reason));
    }
    return all;
  }
}
