package dev.swarm.cli.client.command.user;

import com.google.protobuf.Message;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.auth.Grant;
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
                kind.noun() + suffix,
                "list",
                switch (kind) {
                  case STACK -> "Let a deployer operate a stack; * matches any characters";
                  case SETTING -> "Allow a deployer a denied setting, such as ulimits=memlock";
                  case VOLUME ->
                      "Let a deployer use a volume, cluster:VOLUME or group:GROUP outside its"
                          + " stacks";
                  case NETWORK, SECRET, CONFIG ->
                      "Let a deployer use a " + kind.noun() + " outside its stacks";
                }));
  }

  static Stream<Flag> removing() {
    return Stream.of(Grant.values())
        .map(kind -> Flag.list(kind.noun() + "-rm", "list", "Remove a granted " + kind.noun()));
  }

  static List<Flag> sorted(Stream<Flag> some, Stream<Flag> others) {
    return Stream.concat(some, others).sorted(Comparator.comparing(Flag::name)).toList();
  }

  /** Copies the flags that end with {@code suffix} to the fields that begin with {@code prefix}. */
  static void copy(ParsedFlags flags, String suffix, Message.Builder request, String prefix) {
    for (Grant kind : Grant.values()) {
      kind.set(request, prefix, flags.all(kind.noun() + suffix));
    }
  }
}
