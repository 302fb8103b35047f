package dev.swarm.core.model.spec;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.PluginDescription;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The points in a container's life at which its node runs {@link LifecycleHook}s.
 *
 * <p>The hooks of each point are stored as JSON in one entry of the container spec's environment,
 * which the container does not get. Docker's clients keep that entry in an update, a change
 * replaces the tasks, and viewers and plans do not show its value. A label would be public.
 */
public enum LifecycleHooks {
  /** Each hook runs to completion in a container of its own, before the task's container starts. */
  PRE_START,
  POST_START,
  PRE_STOP;

  /** The plugin that an engine advertises if it runs hooks. */
  public static final PluginDescription PLUGIN =
      PluginDescription.newBuilder().setType("Container").setName("hooks").build();

  private static final int HOOKS_MAX = 32;
  private static final int BYTES_MAX = 64 << 10;

  /** Holds the mapper, so that a spec without hooks does not load it. */
  private static final class Json {
    static final ObjectMapper MAPPER =
        new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
  }

  private final String key = name().toLowerCase(Locale.ROOT);
  private final String prefix = "dev.swarm." + key.replace('_', '-') + "=";

  /** Returns the Compose key, such as {@code post_start}. */
  public String key() {
    return key;
  }

  /** Names the hook at {@code index} in a message, such as {@code post_start[0]}. */
  public String describe(int index) {
    return "%s[%d]".formatted(key, index);
  }

  /** Returns the hooks in their order. Malformed hooks count as absent. */
  public List<LifecycleHook> in(ContainerSpec container) {
    try {
      return parse(container);
    } catch (IllegalArgumentException e) {
      return List.of();
    }
  }

  /** Returns the error message if the stored hooks are not valid. It quotes no value. */
  public Optional<String> problem(ContainerSpec container) {
    try {
      parse(container);
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** Replaces the stored hooks without validating them. An empty list removes them. */
  public void set(ContainerSpec.Builder container, List<LifecycleHook> hooks) {
    List<String> others = container.getEnvList().stream().filter(entry -> !stores(entry)).toList();
    container.clearEnv().addAllEnv(others);
    if (hooks.isEmpty()) {
      return;
    }
    ArrayNode json = Json.MAPPER.createArrayNode();
    hooks.forEach(hook -> hook.writeTo(json.addObject()));
    // A node expands templates in the environment. Two braces can meet only inside a JSON string.
    container.addEnv(prefix + json.toString().replace("{{", "\\u007b\\u007b"));
  }

  /** Whether an entry of a container spec's environment stores hooks, and is not a variable. */
  public static boolean isEntry(String entry) {
    return PRE_START.stores(entry) || POST_START.stores(entry) || PRE_STOP.stores(entry);
  }

  public static boolean anyIn(ContainerSpec container) {
    return container.getEnvCount() > 0
        && container.getEnvList().stream().anyMatch(LifecycleHooks::isEntry);
  }

  /** Returns the hooks of all points. */
  public static List<LifecycleHook> allIn(ContainerSpec container) {
    return anyIn(container)
        ? Stream.of(values()).flatMap(phase -> phase.in(container).stream()).toList()
        : List.of();
  }

  public static boolean anyPrivileged(ContainerSpec container) {
    return allIn(container).stream().anyMatch(LifecycleHook::privileged);
  }

  private boolean stores(String entry) {
    return entry.startsWith(prefix);
  }

  private List<LifecycleHook> parse(ContainerSpec container) {
    List<String> entries = container.getEnvList().stream().filter(this::stores).toList();
    if (entries.isEmpty()) {
      return List.of();
    }
    if (entries.size() > 1) {
      throw invalid(key, "it is set twice");
    }
    List<LifecycleHook> hooks = new ArrayList<>();
    for (JsonNode json : readList(entries.getFirst().substring(prefix.length()))) {
      try {
        LifecycleHook hook = LifecycleHook.read(json);
        hook.validate(this);
        hooks.add(hook);
      } catch (IllegalArgumentException e) {
        throw invalid(describe(hooks.size()), String.valueOf(e.getMessage()));
      }
    }
    return List.copyOf(hooks);
  }

  private JsonNode readList(String text) {
    if (text.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
      throw invalid(
          key, "its hooks exceed %d KiB: move them into a script".formatted(BYTES_MAX >> 10));
    }
    // A template could add settings after the managers have checked the user's grants.
    if (text.contains("{{")) {
      throw invalid(key, "it cannot contain a template: write a literal brace as \\u007b");
    }
    JsonNode list;
    try {
      list = Json.MAPPER.readTree(text);
    } catch (IOException e) {
      throw invalid(key, "it is not valid JSON"); // the parser's message quotes the text
    }
    if (!list.isArray() || list.size() > HOOKS_MAX) {
      throw invalid(key, "it must be a list of at most %d hooks".formatted(HOOKS_MAX));
    }
    return list;
  }

  private static IllegalArgumentException invalid(String what, String problem) {
    return new IllegalArgumentException("invalid %s: %s".formatted(what, problem));
  }
}
