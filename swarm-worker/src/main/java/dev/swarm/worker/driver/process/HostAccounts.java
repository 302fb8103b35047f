package dev.swarm.worker.driver.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The lines of the account files in {@code /etc}. */
public record HostAccounts(
    List<String> passwd, List<String> group, List<String> subuid, List<String> subgid) {
  public static HostAccounts read() throws IOException {
    return new HostAccounts(lines("passwd"), lines("group"), lines("subuid"), lines("subgid"));
  }

  private static List<String> lines(String name) throws IOException {
    Path file = Path.of("/etc", name);
    return Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
  }

  /**
   * IDs that belong to an account. A task with one of them would gain the account's permissions.
   *
   * @param end the first ID after them
   * @param owner a sentence that names the account
   */
  public record Claim(long begin, long end, String owner) {
    public boolean overlaps(long first, long last) {
      return begin <= last && end > first;
    }
  }

  public List<Claim> claims() {
    return Stream.of(
            ids(passwd, "user"),
            ids(group, "group"),
            subordinateIds(subuid, "/etc/subuid", "users"),
            subordinateIds(subgid, "/etc/subgid", "groups"))
        .flatMap(claims -> claims)
        .toList();
  }

  private static Stream<Claim> ids(List<String> lines, String what) {
    return fields(lines)
        .flatMap(each ->
            claim(each[2], "1", each[2] + " is already the ID of the " + what + " " + each[0]));
  }

  private static Stream<Claim> subordinateIds(List<String> lines, String file, String what) {
    return fields(lines)
        .flatMap(each ->
            claim(
                each[1],
                each[2],
                "%s already assigns %s %s starting at %s to %s"
                    .formatted(file, each[2], what, each[1], each[0])));
  }

  private static Stream<String[]> fields(List<String> lines) {
    return lines.stream().map(line -> line.split(":", -1)).filter(fields -> fields.length > 2);
  }

  private static Stream<Claim> claim(String first, String count, String owner) {
    try {
      long begin = Long.parseLong(first.strip());
      return Stream.of(new Claim(begin, begin + Long.parseLong(count.strip()), owner));
    } catch (NumberFormatException e) {
      return Stream.empty();
    }
  }
}
