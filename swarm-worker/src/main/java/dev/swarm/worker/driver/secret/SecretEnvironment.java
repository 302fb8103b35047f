package dev.swarm.worker.driver.secret;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.spec.SecretVariables;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.Task;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The environment variables that a task gets from secrets. Not a record, whose {@code toString}
 * would show them.
 */
public final class SecretEnvironment {
  /** Linux's limit for one {@code NAME=value} with 4 KiB pages, less the terminating NUL. */
  private static final int ENTRY_BYTES_MAX = (128 << 10) - 1;

  private static final String HIDDEN = "[secret]";

  private final Map<String, String> values;

  private SecretEnvironment(Map<String, String> values) {
    this.values = values;
  }

  /**
   * Reads the values. Drops one trailing line break, which {@code echo} and editors add.
   *
   * @throws EngineException if a secret is missing, or cannot be the value of a variable
   */
  public static SecretEnvironment resolve(Task task, Dependencies dependencies) {
    Map<String, String> values = new TreeMap<>();
    for (SecretReference secret : SecretVariables.in(task.getSpec())) {
      ByteString data =
          dependencies
              .secret(secret.getSecretId(), task.getId())
              .orElseThrow(() -> failure(secret, "the managers did not send the secret"))
              .getSpec()
              .getData();
      values.put(SecretVariables.name(secret), value(secret, data));
    }
    return new SecretEnvironment(values);
  }

  /** Picks the task's secret variables from its container's {@code NAME=value} entries. */
  public static SecretEnvironment among(Task task, List<String> entries) {
    Map<String, String> values = new TreeMap<>();
    entries.stream().map(TextSplitter::pair).forEach(pair -> values.put(pair.key(), pair.value()));
    values
        .keySet()
        .retainAll(SecretVariables.in(task.getSpec()).stream().map(SecretVariables::name).toList());
    return new SecretEnvironment(values);
  }

  private static String value(SecretReference secret, ByteString data) {
    if (!data.isValidUtf8()) {
      throw failure(secret, "the value is not valid UTF-8; encode it, for example with Base64");
    }
    String value = data.toStringUtf8().replaceFirst("\\r?\\n\\z", "");
    if (value.indexOf('\0') >= 0) {
      throw failure(secret, "the value has a NUL byte; encode it, for example with Base64");
    }
    if ((SecretVariables.name(secret) + "=" + value).getBytes(StandardCharsets.UTF_8).length
        > ENTRY_BYTES_MAX) {
      throw failure(secret, "the name and value exceed the kernel's limit of 128 KiB");
    }
    return value;
  }

  private static EngineException failure(SecretReference secret, String cause) {
    return new EngineException(
        "cannot set the variable %s from secret %s: %s"
            .formatted(SecretVariables.name(secret), secret.getSecretName(), cause));
  }

  public Set<String> names() {
    return Set.copyOf(values.keySet());
  }

  /** Returns the variables as {@code NAME=value}. */
  public List<String> entries() {
    return values.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
  }

  /**
   * Removes the values from an engine's error or a health check's output. Drops everything after
   * {@code NAME=}, because a quoted entry may be escaped or truncated.
   */
  public String redact(String text) {
    if (values.isEmpty()) {
      return text;
    }
    // The longest line goes first, because a value may contain another.
    String lines =
        values.values().stream()
            .flatMap(String::lines)
            .map(String::strip)
            .filter(line -> !line.isEmpty())
            .sorted(Comparator.comparingInt(String::length).reversed())
            .map(line -> "|" + Pattern.quote(line))
            .collect(Collectors.joining());
    return text.replaceAll(
        "(?s)(\\b(?:" + String.join("|", values.keySet()) + ")=).*" + lines, "$1" + HIDDEN);
  }
}
