package dev.swarm.cli.client.command.spec;

import dev.swarm.core.base.text.InvalidValueException;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.TextSplitter;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Mount.BindOptions.Propagation;
import java.util.List;
import java.util.Locale;

/** Parses {@code --mount}: {@code type=bind,source=/a,target=/b,readonly}. */
final class MountParser {
  private static final List<String> TYPES =
      List.of("bind", "volume", "tmpfs", "npipe", "cluster", "image");

  private static final String EXAMPLE = "type=bind,source=/a,target=/b";

  private final Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.VOLUME);
  private boolean hasTarget;

  private MountParser() {}

  static Mount parse(String text) {
    if (text.isBlank()) {
      throw new InvalidValueException(EXAMPLE, text);
    }
    MountParser mountParser = new MountParser();
    for (String field : TextSplitter.csv(text.strip())) {
      TextSplitter.Pair pair = TextSplitter.pair(field);
      mountParser.field(pair.key().toLowerCase(Locale.ROOT), pair, field);
    }
    mountParser.check();
    return mountParser.mount.build();
  }

  private void field(String key, TextSplitter.Pair pair, String field) {
    String value = pair.value();
    if (!pair.hasValue() && !isSwitch(key)) {
      throw new IllegalArgumentException(
          TextSplitter.quoted(field) + " is not KEY=VALUE; write " + EXAMPLE);
    }
    switch (key) {
      case "type" -> mount.setType(type(value));
      case "source", "src" -> mount.setSource(value);
      case "target", "dst", "destination" -> {
        mount.setTarget(value);
        hasTarget = true;
      }
      case "readonly", "ro" -> mount.setReadonly(flag(key, pair));
      case "consistency" ->
          mount.setConsistency(FlagValueParsers.choice(key, value, Mount.Consistency.DEFAULT));
      case "bind-propagation" ->
          bind().setPropagation(FlagValueParsers.choice(key, value, Propagation.RPRIVATE));
      case "bind-nonrecursive" -> bind().setNonrecursive(flag(key, pair));
      case "bind-recursive" -> recursive(value);
      case "bind-create-src" -> bind().setCreatemountpoint(flag(key, pair));
      case "volume-subpath" -> volume().setSubpath(value);
      case "image-subpath" -> mount.getImageOptionsBuilder().setSubpath(value);
      case "volume-nocopy" -> volume().setNocopy(flag(key, pair));
      case "volume-label" -> volume().putAllLabels(TextSplitter.map(List.of(value)));
      case "volume-driver" -> volume().getDriverConfigBuilder().setName(value);
      case "volume-opt" ->
          volume().getDriverConfigBuilder().putAllOptions(TextSplitter.map(List.of(value)));
      case "tmpfs-size" -> mount.getTmpfsOptionsBuilder().setSizeBytes(size(value));
      case "tmpfs-mode" ->
          mount.getTmpfsOptionsBuilder().setMode(FlagValueParsers.count(key, octal(value)));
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

  private Mount.BindOptions.Builder bind() {
    return mount.getBindOptionsBuilder();
  }

  private Mount.VolumeOptions.Builder volume() {
    return mount.getVolumeOptionsBuilder();
  }

  private static Mount.Type type(String text) {
    String type = text.toLowerCase(Locale.ROOT);
    if (!TYPES.contains(type)) {
      throw new IllegalArgumentException(
          "type must be one of " + String.join(", ", TYPES) + ", not " + TextSplitter.quoted(text));
    }
    return Mount.Type.valueOf(type.toUpperCase(Locale.ROOT));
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
      case "disabled" -> bind().setNonrecursive(true);
      case "writable" -> bind().setReadonlynonrecursive(true);
      case "readonly" -> bind().setReadonlyforcerecursive(true);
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
    if (!hasTarget) {
      throw new IllegalArgumentException("target=PATH is missing");
    }
    only(Mount.Type.VOLUME, mount.hasVolumeOptions());
    only(Mount.Type.BIND, mount.hasBindOptions());
    only(Mount.Type.TMPFS, mount.hasTmpfsOptions());
    only(Mount.Type.IMAGE, mount.hasImageOptions());
  }

  private void only(Mount.Type needed, boolean hasOptions) {
    if (hasOptions && mount.getType() != needed) {
      throw new IllegalArgumentException(
          "%1$s-… options are for type=%1$s, not for type=%2$s"
              .formatted(needed, mount.getType())
              .toLowerCase(Locale.ROOT));
    }
  }
}
