package dev.swarm.cli.e2e.lab;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed table of CLI output, with a header line and aligned columns.
 *
 * @param heads the column headers, from left to right
 * @param rows one map from header to cell for each row
 */
public record CliTable(List<String> heads, List<Map<String, String>> rows) {
  private static final Pattern HEAD = Pattern.compile("\\S+(?: \\S+)*");

  static CliTable parse(String text) {
    List<String> lines = text.lines().toList();
    if (lines.isEmpty()) {
      return new CliTable(List.of(), List.of());
    }
    List<String> heads = new ArrayList<>();
    List<Integer> starts = new ArrayList<>();
    Matcher head = HEAD.matcher(lines.getFirst());
    while (head.find()) {
      heads.add(head.group());
      starts.add(head.start());
    }
    List<Map<String, String>> rows = new ArrayList<>();
    for (String line : lines.subList(1, lines.size())) {
      Map<String, String> row = new LinkedHashMap<>();
      for (int i = 0; i < heads.size(); i++) {
        int end = i + 1 < heads.size() ? starts.get(i + 1) : line.length();
        row.put(heads.get(i), cut(line, starts.get(i), end));
      }
      rows.add(row);
    }
    return new CliTable(heads, rows);
  }

  private static String cut(String line, int start, int end) {
    return start >= line.length()
        ? ""
        : line.substring(start, Math.min(end, line.length())).strip();
  }

  public List<String> column(String head) {
    return rows.stream().map(row -> row.getOrDefault(head, "")).toList();
  }

  public Map<String, String> row(String head, String cell) {
    return rows.stream()
        .filter(row -> cell.equals(row.get(head)))
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + head + " " + cell + " in " + rows));
  }

  /** The cell under {@code wanted} in the row whose cell under {@code head} is {@code cell}. */
  public String cell(String head, String cell, String wanted) {
    return row(head, cell).getOrDefault(wanted, "");
  }
}
