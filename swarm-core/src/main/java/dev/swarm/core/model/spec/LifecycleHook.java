package dev.swarm.core.model.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.base.docker.PushedReference;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One command of a service's {@link LifecycleHooks}. An empty setting is inherited from the
 * service.
 *
 * @param environment {@code NAME=value} entries, which are added to the service's
 * @param image only for {@code pre_start}
 * @param perReplica only for {@code pre_start}: whether several replicas may each run the hook
 */
public record LifecycleHook(
    List<String> command,
    String user,
    String workingDir,
    List<String> environment,
    boolean privileged,
    String image,
    boolean perReplica) {
  private static final Set<String> KEYS =
      Set.of("command", "user", "working_dir", "environment", "privileged", "image", "per_replica");

  public LifecycleHook {
    command = List.copyOf(command);
    environment = List.copyOf(environment);
  }

  /** Returns a hook that inherits every setting but its command. */
  public static LifecycleHook of(String... command) {
    return new LifecycleHook(List.of(command), "", "", List.of(), false, "", false);
  }

  /** Omits the command and the environment, which may hold passwords. */
  @Override
  public String toString() {
    return "LifecycleHook";
  }

  /** Throws {@link IllegalArgumentException}, with a message that quotes no value. */
  void validate(LifecycleHooks phase) {
    require(!command.isEmpty() || !image.isEmpty(), "it needs a command");
    require(
        phase == LifecycleHooks.PRE_START || (image.isEmpty() && !perReplica),
        "only a pre_start hook can have image or per_replica");
    require(
        workingDir.isEmpty() || workingDir.startsWith("/"), "working_dir must be an absolute path");
    require(
        environment.stream().allMatch(entry -> entry.indexOf('=') > 0),
        "each entry of environment must be NAME=value");
    require(
        Stream.of(command, environment, List.of(user, workingDir, image))
            .flatMap(List::stream)
            .noneMatch(text -> text.contains("\0")),
        "it must not contain a null character");
    require(
        !PushedReference.isPushed(image) && !PushedReference.isOnNode(image),
        "its image cannot be a pushed image: use the service's image, or one from a registry");
  }

  void writeTo(ObjectNode json) {
    command.forEach(word -> json.withArrayProperty("command").add(word));
    environment.forEach(entry -> json.withArrayProperty("environment").add(entry));
    putUnlessEmpty(json, "user", user);
    putUnlessEmpty(json, "working_dir", workingDir);
    putUnlessEmpty(json, "image", image);
    if (privileged) {
      json.put("privileged", true);
    }
    if (perReplica) {
      json.put("per_replica", true);
    }
  }

  private static void putUnlessEmpty(ObjectNode json, String key, String value) {
    if (!value.isEmpty()) {
      json.put(key, value);
    }
  }

  static LifecycleHook read(JsonNode json) {
    require(json.isObject(), "it must be an object");
    require(
        json.properties().stream().allMatch(field -> KEYS.contains(field.getKey())),
        "its keys must be among " + String.join(", ", KEYS.stream().sorted().toList()));
    return new LifecycleHook(
        texts(json, "command"),
        text(json, "user"),
        text(json, "working_dir"),
        texts(json, "environment"),
        flag(json, "privileged"),
        text(json, "image"),
        flag(json, "per_replica"));
  }

  private static List<String> texts(JsonNode json, String key) {
    JsonNode list = json.path(key);
    require(
        list.isMissingNode()
            || (list.isArray() && list.valueStream().allMatch(JsonNode::isTextual)),
        key + " must be a list of strings");
    return list.valueStream().map(JsonNode::asText).toList();
  }

  private static String text(JsonNode json, String key) {
    require(!json.has(key) || json.path(key).isTextual(), key + " must be a string");
    return json.path(key).asText();
  }

  private static boolean flag(JsonNode json, String key) {
    require(!json.has(key) || json.path(key).isBoolean(), key + " must be true or false");
    return json.path(key).asBoolean();
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }
}
