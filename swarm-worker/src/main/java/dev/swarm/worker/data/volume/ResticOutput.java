package dev.swarm.worker.data.volume;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.core.base.text.DurationAndSizeFormatter;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.v1.BackupRepository;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Interprets what one run of restic prints. Thread-safe. */
final class ResticOutput {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int ERROR_LINES = 3;
  private static final int ERROR_LINE_BYTES_MAX = 300;

  /**
   * Matches restic's message about a snapshot that it cannot read. restic leaves such a snapshot
   * out of its list, and still exits with 0.
   */
  private static final Pattern UNREADABLE =
      Pattern.compile("Ignoring \"(\\p{XDigit}{%d})".formatted(Restic.ID_CHARS));

  /**
   * Matches the line with the repository's ID. restic prints its configuration on several lines,
   * even with {@code --json}, so no single line parses as JSON.
   */
  private static final Pattern CONFIG_ID = Pattern.compile("\\s*\"id\": \"(\\p{XDigit}{64})\",?");

  private static final Pattern RETRY = Pattern.compile("returned error, retrying after \\S+ (.*)");

  /**
   * Matches restic's advice to repair the repository. It is not shown, because a check prints it
   * even if it only failed to download a file.
   */
  private static final Pattern REPAIR_ADVICE =
      Pattern.compile("^(The repository |restic repair |Damaged pack |Fatal: repository contains)");

  /** The causes of failure that neither the exit code nor the summary shows. */
  enum Symptom {
    NO_BUCKET("", "(?i)^Stat\\(.*(bucket.* does not exist|NoSuchBucket)"),
    STORE_FULL(
        "",
        "(?i)^Save\\(.*(no space left|insufficient storage|minimum free|(bucket|disk) quota"
            + "|storage cap)"),
    DELETE_REFUSED("", "^Remove\\(.*\\) failed"),
    HOST_KEY_CHANGED("", "^@ WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED"),
    HOST_KEY_UNKNOWN("", "^No \\S+ host key is known"),
    SSH_KEY_INVALID("", "^Load key "),
    SSH_KEY_REFUSED("", "^\\S+@\\S+: Permission denied \\("),
    FILE_VANISHED("archival", "no such file or directory$"),
    FILE_UNREADABLE("archival", "(?<!no such file or directory)$"),
    WRONG_DATA(
        "error",
        "^(?!check successful on second attempt).*(ciphertext verification failed|(invalid|wrong)"
            + " data returned|unexpected (pack id|file size)|decompressing blob|not found in"
            + " (index|repository)|pack \\w+: does not exist|tree \\w+: (file|dir|node) |pack \\w+"
            + " contains \\d+ errors: \\[(?!partial download))");

    /** The step or the type of a JSON message; empty for plain text. */
    private final String source;

    private final Pattern text;

    Symptom(String source, String text) {
      this.source = source;
      this.text = Pattern.compile(text);
    }
  }

  private final BackupRepository repository;
  private final Consumer<String> progress;
  private final List<String> errors = new ArrayList<>();
  private final Map<Symptom, String> symptoms = new EnumMap<>(Symptom.class);
  private final Set<String> unreadable = new HashSet<>();
  private JsonNode result = JSON.missingNode();
  private String lastCounts = "";
  private String repositoryId = "";
  private boolean retrying;
  private boolean printed;

  ResticOutput(BackupRepository repository, Consumer<String> progress) {
    this.repository = repository;
    this.progress = progress;
  }

  /** Takes a line of standard output, and returns whether it shows progress. */
  synchronized boolean output(String line) {
    printed = true;
    Matcher id = CONFIG_ID.matcher(line);
    if (id.matches()) {
      repositoryId = id.group(1);
    }
    JsonNode json = parse(line);
    String type = json.path("message_type").asText();
    // Shows no percentage during retries, because restic counts the bytes that it has read, whether
    // or not the store accepts them.
    if (type.equals("status") && !retrying) {
      progress.accept(
          "%d%% of %s"
              .formatted(
                  (int) (100 * json.path("percent_done").asDouble()),
                  DurationAndSizeFormatter.bytes(json.path("total_bytes").asLong())));
    } else if (type.equals("summary") || json.isArray()) {
      result = json;
    }
    String earlier = lastCounts;
    lastCounts =
        Stream.of("percent_done", "total_files", "files_done", "files_restored")
            .map(name -> json.path(name).asText())
            .collect(Collectors.joining(" "));
    return !lastCounts.equals(earlier);
  }

  /**
   * Takes a line of standard error.
   *
   * @throws CancellationException if the store is full or the bucket is missing, which restic would
   *     retry in vain for 15 minutes
   */
  synchronized void error(String line) {
    JsonNode json = parse(line);
    String message =
        json.isObject() ? json.path("message").asText(json.at("/error/message").asText()) : line;
    String text = message.strip().replaceAll("\\s+", " ");
    if (text.isEmpty() || REPAIR_ADVICE.matcher(text).find()) {
      return;
    }
    UNREADABLE.matcher(text).results().forEach(match -> unreadable.add(match.group(1)));
    String source = json.path("during").asText(json.path("message_type").asText());
    for (Symptom symptom : Symptom.values()) {
      if (symptom.source.equals(source) && symptom.text.matcher(text).find()) {
        symptoms.putIfAbsent(symptom, shown(text));
      }
    }
    Matcher retry = RETRY.matcher(text);
    if (retry.find()) {
      text = retry.group(1);
      retrying = true;
      progress.accept("retrying after an error of the store: " + shown(text));
    } else if (text.contains("operation successful after")) {
      retrying = false;
    }
    if (!errors.contains(shown(text)) && errors.add(shown(text)) && errors.size() > ERROR_LINES) {
      // Keeps the first error, which often causes the others.
      errors.remove(1);
    }
    if (has(Symptom.STORE_FULL)) {
      throw new CancellationException("the store is full");
    }
    if (has(Symptom.NO_BUCKET)) {
      throw new CancellationException("the bucket does not exist");
    }
  }

  private String shown(String message) {
    String text = message;
    for (String secret :
        List.of(
            repository.getPassword(),
            repository.getCredentials().getS3SecretAccessKey(),
            repository.getCredentials().getS3AccessKeyId())) {
      text = secret.isEmpty() ? text : text.replace(secret, "***");
    }
    return Excerpt.of(text, ERROR_LINE_BYTES_MAX);
  }

  private static JsonNode parse(String line) {
    try {
      return line.startsWith("{") || line.startsWith("[")
          ? JSON.readTree(line)
          : JSON.missingNode();
    } catch (JsonProcessingException e) {
      return JSON.missingNode();
    }
  }

  /** Whether standard output had any line. */
  synchronized boolean hasPrinted() {
    return printed;
  }

  boolean has(Symptom symptom) {
    return first(symptom).isPresent();
  }

  /** Returns the first message that shows the symptom. */
  synchronized Optional<String> first(Symptom symptom) {
    return Optional.ofNullable(symptoms.get(symptom));
  }

  /** Returns the summary or the list. */
  synchronized JsonNode result() {
    return result;
  }

  synchronized Optional<String> repositoryId() {
    return Optional.of(repositoryId).filter(id -> !id.isEmpty());
  }

  synchronized Set<String> unreadableSnapshots() {
    return Set.copyOf(unreadable);
  }

  /** Returns the first error and the last ones, for the end of a message. */
  synchronized String details() {
    return errors.isEmpty() ? "" : " (" + String.join("; ", errors) + ")";
  }
}
