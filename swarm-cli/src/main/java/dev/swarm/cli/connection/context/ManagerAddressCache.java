package dev.swarm.cli.connection.context;

import dev.swarm.cli.connection.ClientTls;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.host.DurableFiles;
import dev.swarm.host.TextFileReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Remembers a swarm's managers between a user's commands. The file is only a cache: TLS verifies
 * each address, and a command also works if it cannot read or write the file.
 */
record ManagerAddressCache(Path file) {
  private static final int FILE_BYTES_MAX = 16 * 1024;

  /** The context's addresses stay, because the advertised ones may be unreachable from here. */
  static Endpoint endpoint(ClientContext context, Path directory) {
    Endpoint given = context.endpoint();
    if (context.user().isEmpty() || given.usesSsh()) {
      return given;
    }
    String swarm =
        context.tls().map(tls -> tls.pems().get(ClientTls.CA)).orElse("") + context.hosts();
    ManagerAddressCache known =
        new ManagerAddressCache(directory.resolve(HexFormat.of().toHexDigits(swarm.hashCode())));
    return context
        .at(Stream.concat(known.read().stream(), context.hosts().stream()).toList())
        .endpoint(known::store);
  }

  private List<String> read() {
    try {
      return TextFileReader.read(file, FILE_BYTES_MAX)
          .lines()
          .filter(host -> Endpoint.parse(host) instanceof Endpoint.Tcp)
          .toList();
    } catch (IOException | IllegalArgumentException e) {
      return List.of();
    }
  }

  private void store(List<String> hosts) {
    try {
      if (!hosts.equals(read())) {
        DurableFiles.createDirectory(Objects.requireNonNull(file.getParent()));
        DurableFiles.replace(file, String.join("\n", hosts).getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      // A CI job's home directory may be read-only.
    }
  }
}
