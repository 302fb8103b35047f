package dev.swarm.cli.client.command.spec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.http.Json;
import dev.swarm.core.text.InvalidValueException;
import dev.swarm.core.text.NumberParser;
import dev.swarm.core.text.TextSplitter;
import java.util.List;
import java.util.Locale;

/** Parses {@code --mount}: {@code type=bind,source=/a,target=/b,readonly}. */
final class MountParser {
  private static final List<String> TYPES =
      List.of("bind", "volume", "tmpfs", "npipe", "cluster", "image");

  private static final String EXAMPLE = "type=bind,source=/a,target=/b";

  private final ObjectNode mount = Json.object().put("Type", "volume");

  private MountParser() {}

  static ObjectNode parse(String text) {
    if (text.isBlank()) {
      throw new InvalidValueException(EXAMPLE, text);
    }
    MountParser mountParser = new MountParser();
    for (String field : TextSplitter.csv(text.strip())) {
      TextSplitter.Pair pair = TextSplitter.pair(field);
      mountParser.field(pair.key().toLowerCase(Locale.ROOT), pair, field);
    }
    mountParser.check();
    return mountParser.mount;
  }

  private void field(String key, TextSplitter.Pair pair, String field) {
    String value = pair.value();
    if (!pair.hasValue() && !isSwitch(key)) {
      throw new IllegalArgumentException(
          TextSplitter.quoted(field) + " is not KEY=VALUE; write " + EXAMPLE);
    }
    switch (key) {
      case "type" -> mount.put("Type", type(value));
      case "source", "src" -> mount.put("Source", value);
      case "target", "dst", "destination" -> mount.put("Target", value);
      case "readonly", "ro" -> mount.put("ReadOnly", flag(key, pair));
      case "consistency" -> mount.put("Consistency", value.toLowerCase(Locale.ROOT));
      case "bind-propagation" ->
          options("BindOptions").put("Propagation", value.toLowerCase(Locale.ROOT));
      case "bind-nonrecursive" -> options("BindOptions").put("NonRecursive", flag(key, pair));
      case "bind-recursive" -> recursive(value);
      case "bind-create-src" -> options("BindOptions").put("CreateMountpoint", flag(key, pair));
      case "volume-subpath" -> options("VolumeOptions").put("Subpath", value);
      case "image-subpath" -> options("ImageOptions").put("Subpath", value);
      case "volume-nocopy" -> options("VolumeOptions").put("NoCopy", flag(key, pair));
      case "volume-label" -> add(JsonFieldEditor.child(options("VolumeOptions"), "Labels"), value);
      case "volume-driver" -> driver().put("Name", value);
      case "volume-opt" -> add(JsonFieldEditor.child(driver(), "Options"), value);
      case "tmpfs-size" -> options("TmpfsOptions").put("SizeBytes", size(value));
      case "tmpfs-mode" -> options("TmpfsOptions").put("Mode", octal(value));
      default ->
          throw new IllegalArgumentException("unknown option " + TextSplitter.quoted(pair.key()));
    }
  }

  private static boolean isSwitch(String key) {
    return switch (key) {
      case "readonly", "ro", "volume-nocopy", "bind-nonrecursive", "bind-create-src" -> true;
      default -> false;
    };
  }

  private ObjectNode options(String name) {
    return JsonFieldEditor.child(mount, name);
  }

  private ObjectNode driver() {
    return JsonFieldEditor.child(options("VolumeOptions"), "DriverConfig");
  }

  private static void add(ObjectNode map, String text) {
    TextSplitter.Pair pair = TextSplitter.pair(text);
    map.put(pair.key(), pair.value());
  }

  private static String type(String text) {
    String type = text.toLowerCase(Locale.ROOT);
    if (!TYPES.contains(type)) {
      throw new IllegalArgumentException(
          "type must be one of " + String.join(", ", TYPES) + ", not " + TextSplitter.quoted(text));
    }
    return type;
  }

  private static boolean flag(String key, TextSplitter.Pair pair) {
    return switch (pair.hasValue() ? pair.value() : "true") {
      case "1", "t", "T", "true", "TRUE", "True" -> true;
      case "0", "f", "F", "false", "FALSE", "False" -> false;
      default ->
          throw new IllegalArgumentException(
              key + " must be true or false, not " + TextSplitter.quoted(pair.value()));
    };
  }

  private void recursive(String value) {
    switch (value) {
      case "enabled" -> {}
      case "disabled" -> options("BindOptions").put("NonRecursive", true);
      case "writable" -> options("BindOptions").put("ReadOnlyNonRecursive", true);
      case "readonly" -> options("BindOptions").put("ReadOnlyForceRecursive", true);
      default ->
          throw new IllegalArgumentException(
              "bind-recursive must be enabled, disabled, writable or readonly, not "
                  + TextSplitter.quoted(value));
    }
  }

  private static long size(String text) {
    try {
      return NumberParser.bytes(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("tmpfs-size must be " + e.getMessage(), e);
    }
  }

  private static int octal(String text) {
    try {
      return Integer.parseInt(text, 8);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "tmpfs-mode must be an octal number such as 1777, not " + TextSplitter.quoted(text), e);
    }
  }

  private void check() {
    if (!mount.has("Target")) {
      throw new IllegalArgumentException("target=PATH is missing");
    }
    String type = mount.path("Type").asText();
    only(type, "volume", "VolumeOptions");
    only(type, "bind", "BindOptions");
    only(type, "tmpfs", "TmpfsOptions");
    only(type, "image", "ImageOptions");
  }

  private void only(String type, String needed, String options) {
    if (mount.has(options) && !type.equals(needed)) {
      throw new IllegalArgumentException(
          needed + "-… options are for type=" + needed + ", not for type=" + type);
    }
  }
}
