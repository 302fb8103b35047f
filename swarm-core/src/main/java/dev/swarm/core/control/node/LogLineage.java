package dev.swarm.core.control.node;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Which history of a swarm a Raft log belongs to. A restore or a forced new cluster starts a new
 * history, while the former managers can continue theirs with the same swarm ID and root CA.
 *
 * @param generation rises with each restore
 * @param forces how often a new cluster was forced since then
 * @param soleVoter the log's only voter; empty if it has several, or they are unknown
 */
public record LogLineage(long generation, long forces, String soleVoter) {
  private static final Pattern TEXT = Pattern.compile("(\\d{1,18}) (\\d{1,18})(?: (\\w{1,64}))?");

  /** How a manager's log relates to the log of a node that calls it. */
  public enum Relation {
    /** The manager lacks the node's writes, and must not decide anything about the node. */
    RIVAL,
    SAME,
    /** An operator has replaced the node's log with the manager's, which may lack some writes. */
    SUCCESSOR
  }

  /** {@code term} is that of the log's last entry. */
  public static LogLineage of(long generation, long term, String soleVoter) {
    long forces = (term + ForceNewCluster.TERM_JUMP / 2) / ForceNewCluster.TERM_JUMP;
    return new LogLineage(generation, forces, soleVoter);
  }

  /** Reads a {@link #text}. */
  public static Optional<LogLineage> parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String soleVoter = parts.group(3);
    return Optional.of(
        new LogLineage(
            Long.parseLong(parts.group(1)),
            Long.parseLong(parts.group(2)),
            soleVoter == null ? "" : soleVoter));
  }

  public String text() {
    return (generation + " " + forces + " " + soleVoter).strip();
  }

  /** Compares this log, which the manager {@code self} has, with a caller's. */
  public Relation relationTo(LogLineage caller, String self) {
    int order =
        generation != caller.generation
            ? Long.compare(generation, caller.generation)
            : Long.compare(forces, caller.forces);
    if (order != 0) {
      return order > 0 ? Relation.SUCCESSOR : Relation.RIVAL;
    }
    // Two managers can each force a new cluster. Only its sole voter speaks for such a log.
    boolean hasOtherSoleVoter = !caller.soleVoter.isEmpty() && !caller.soleVoter.equals(self);
    return hasOtherSoleVoter ? Relation.RIVAL : Relation.SAME;
  }
}
