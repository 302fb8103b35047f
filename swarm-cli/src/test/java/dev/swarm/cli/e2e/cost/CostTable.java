package dev.swarm.cli.e2e.cost;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.cli.json.RecordJson;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * The content of {@code commands.yaml}, whose header describes the fields.
 *
 * @param files the text of each file that the commands read
 * @param unmeasured the reason for each command that has no row
 */
public record CostTable(
    Map<String, String> files,
    List<String> setup,
    List<Group> groups,
    Map<String, String> unmeasured) {
  /** Rows that share a set-up. */
  public record Group(List<String> setup, List<Row> rows, List<String> teardown) {}

  public record Row(
      String command,
      String arguments,
      int exit,
      String api,
      List<String> also,
      List<String> before,
      List<String> after,
      boolean onWorker,
      boolean slow) {
    String line() {
      return (command + " " + arguments).strip();
    }

    /** Returns whether the client's time should be close to that of {@code node ls}. */
    boolean listsOrInspects() {
      return command.matches(".*\\b(ls|ps|inspect|services|history|runs|info|health|stats)");
    }
  }

  public static CostTable read() throws IOException {
    try (InputStream in = CostTable.class.getResourceAsStream("commands.yaml")) {
      Object yaml =
          new Load(LoadSettings.builder().setMaxAliasesForCollections(200).build())
              .loadFromInputStream(Objects.requireNonNull(in));
      return RecordJson.readResponse(CostTable.class, new ObjectMapper().valueToTree(yaml));
    }
  }

  public List<Row> rows() {
    return groups.stream().flatMap(group -> group.rows().stream()).toList();
  }

  /** Returns the commands that the benchmark also calls through the Java client. */
  public static Set<String> javaCommands() {
    return JavaCalls.BY_COMMAND.keySet();
  }
}
