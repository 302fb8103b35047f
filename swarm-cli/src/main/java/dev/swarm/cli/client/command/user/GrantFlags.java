package dev.swarm.cli.client.command.user;

import com.google.protobuf.Message;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.auth.Grant;
import dev.swarm.core.base.level.ClusterFeature;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The flags with which {@code user create} and {@code user update} name a deployer's grants. */
final class GrantFlags {
  private GrantFlags() {}

  static Stream<Flag> granting(String suffix) {
    return Stream.of(Grant.values())
        .map(kind ->
            Flag.list(
                kind.flag() + suffix,
                "list",
                switch (kind) {
                  case STACK -> "Let a deployer operate a stack; * matches any characters";
                  case SETTING -> "Allow a deployer a denied setting, such as ulimits=memlock";
                  case DELETE_VOLUMES ->
                      "Let a deployer delete the volumes of its stacks that match, such as pr-*";
                  case VOLUME ->
                      "Let a deployer use a volume, cluster:VOLUME or group:GROUP outside its"
                          + " stacks";
                  case NETWORK, SECRET, CONFIG ->
                      "Let a deployer use a " + kind.noun() + " outside its stacks";
                }));
  }

  static Stream<Flag> removing() {
    return Stream.of(Grant.values())
        .map(kind -> Flag.list(kind.flag() + "-rm", "list", "Remove a granted " + kind.noun()));
  }

  static List<Flag> sorted(Stream<Flag> some, Stream<Flag> others) {
    return Stream.concat(some, others).sorted(Comparator.comparing(Flag::name)).toList();
  }

  /** Copies the flags that end with {@code suffix} to the fields that begin with {@code prefix}. */
  static void copy(ParsedFlags flags, String suffix, Message.Builder request, String prefix) {
    for (Grant kind : Grant.values()) {
      kind.set(request, prefix, flags.all(kind.flag() + suffix));
    }
  }

  /** An older daemon would drop a grant that it does not know. */
  static void requireSupported(CommandContext context, ParsedFlags flags, String suffix)
      throws IOException {
    if (flags.has(Grant.DELETE_VOLUMES.flag() + suffix)) {
      context.require(ClusterFeature.VOLUME_DELETION);
    }
  }
}
