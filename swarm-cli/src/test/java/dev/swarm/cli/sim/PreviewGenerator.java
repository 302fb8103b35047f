package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.ScriptLine;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Previews a turn's commands, and lets the swarm settle after each. */
final class PreviewGenerator {
  /** An idle swarm can still have timers, such as the longest generated reschedule delay. */
  private static final String SETTLE = "sleep 70s\nidle";

  /** A drain by a node update has its deadline after five minutes. */
  private static final String SETTLE_DRAIN = "sleep 300s\n" + SETTLE;

  /** These commands do more than the one request that could be previewed. */
  private static final Pattern SEVERAL_REQUESTS = Pattern.compile("deploy|compose|stack rm");

  private PreviewGenerator() {}

  static List<ScriptLine> around(List<ScriptLine> lines) {
    List<ScriptLine> result = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      ScriptLine line = lines.get(i);
      if (line.isBackground() && i + 2 < lines.size() && cancels(lines.get(i + 2))) {
        result.addAll(lines.subList(i, i + 2)); // the command to cancel, and a pause
        i++;
      } else if (!line.name().equals("sleep") && !line.name().equals("idle")) {
        result.add(previewed(line));
        result.addAll(Script.of(drains(line) ? SETTLE_DRAIN : SETTLE).lines());
      }
    }
    return result;
  }

  private static boolean cancels(ScriptLine line) {
    return line.name().equals("swarm stack cancel") || line.has("cancel");
  }

  private static boolean drains(ScriptLine line) {
    return line.values("availability").contains("drain")
        || (line.name().equals("swarm node drain") && !line.has("deadline"));
  }

  /** A scheduled backup would stop tasks that no request explains. */
  private static ScriptLine previewed(ScriptLine line) {
    List<String> words = new ArrayList<>(line.words());
    words.removeIf(
        word -> word.equals("&") || (words.contains("backup") && word.startsWith("--schedule=")));
    if (!SEVERAL_REQUESTS.matcher(line.name()).find()) {
      words.addFirst(SimPreviews.VARIABLE + "=1");
    }
    return new ScriptLine(words);
  }
}
