package dev.swarm.cli.release;

import dev.swarm.cli.client.command.CommandSignatureLister;
import dev.swarm.cli.config.DaemonOption;
import dev.swarm.cli.config.ServerCommand;
import dev.swarm.cli.daemon.api.http.Route;
import dev.swarm.cli.daemon.api.proxy.AdvertisedApiVersions;
import dev.swarm.cli.daemon.api.routes.RouteTable;
import dev.swarm.cli.daemon.metrics.MetricSchemaLister;
import dev.swarm.cli.terminal.Flag;
import io.grpc.Context;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** The kinds of public interface that must stay backward compatible between releases. */
enum PublicInterfaceKind {
  JAVA,
  PROTOBUF,
  COMMANDS,
  DAEMON_OPTIONS,
  ROUTES,
  METRICS;

  static final Path RELEASES = Path.of("src/test/releases");

  Path file(Path release) {
    return release.resolve(name().toLowerCase(Locale.ROOT).replace('_', '-') + ".txt");
  }

  SortedSet<String> current() throws IOException, ReflectiveOperationException {
    return switch (this) {
      case JAVA -> JavaApiSignatureLister.of(PublicApiTypes.all());
      case PROTOBUF -> ProtobufSignatureLister.current();
      case COMMANDS -> commands();
      case DAEMON_OPTIONS -> daemonOptions();
      case ROUTES -> routes();
      case METRICS -> MetricSchemaLister.current();
    };
  }

  private static SortedSet<String> commands() {
    SortedSet<String> lines = CommandSignatureLister.current();
    for (ServerCommand command : List.of(ServerCommand.DASHBOARD, ServerCommand.DEMO)) {
      List<Flag> flags = new ArrayList<>(command.flags());
      flags.addAll(ServerCommand.STANDARD_FLAGS);
      for (Flag flag : flags) {
        String value = flag.kind() == Flag.Kind.SWITCH ? "" : " VALUE";
        lines.add(command.path() + " " + flag.display() + value);
        if (flag.letter() != '\0') {
          lines.add(command.path() + " -" + flag.letter() + value);
        }
      }
    }
    return lines;
  }

  private static SortedSet<String> daemonOptions() {
    SortedSet<String> lines = new TreeSet<>();
    DaemonOption.flags().forEach(flag -> lines.addAll(CommandSignatureLister.of("daemon", flag)));
    for (DaemonOption option : DaemonOption.values()) {
      lines.add("key " + option.key() + " is variable " + option.variable());
      if (option.reloadable()) {
        lines.add("key " + option.key() + " is reloadable");
      }
    }
    return lines;
  }

  /** Lists the Engine API routes. None is called, so their dependencies can be null. */
  private static SortedSet<String> routes() {
    SortedSet<String> lines = new TreeSet<>();
    for (Route route :
        RouteTable.of(
            new AdvertisedApiVersions(null, Optional.empty()),
            Optional.empty(),
            null,
            null,
            null,
            null,
            null,
            List.of(),
            null,
            Context.ROOT)) {
      String since = route.sinceMinor() == 0 ? "" : " since v1." + route.sinceMinor();
      lines.add(route.method() + " " + route.path() + since);
    }
    return lines;
  }
}
