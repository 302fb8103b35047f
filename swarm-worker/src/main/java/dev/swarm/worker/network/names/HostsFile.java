package dev.swarm.worker.network.names;

import dev.swarm.core.network.Ipv4;
import dev.swarm.core.port.Reason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the ingress address from a container's /etc/hosts, as Docker's swarm mode does.
 * Otherwise, programs that resolve their own host name could announce that address to their peers.
 * The engine cannot omit it, because it does not know which network is the ingress network.
 */
public final class HostsFile {
  /** The driver option that names the hosts file from which to omit an endpoint's address. */
  public static final String OPTION = "dev.swarm.omit-from-hosts";

  private static final Logger LOG = LoggerFactory.getLogger(HostsFile.class);
  private static final int BYTES_MAX = 1 << 20;
  private static final Pattern PATH = Pattern.compile("/[^\\x00]*/containers/[0-9a-f]{64}/hosts");

  private HostsFile() {}

  public static String path(String engineRoot, String containerId) {
    return engineRoot + "/containers/" + containerId + "/hosts";
  }

  /**
   * Removes {@code address} from a container's hosts file. Call during a network plugin request,
   * when Docker Engine is not writing the file. A failure is only logged.
   *
   * @param path ignored unless it is a container's hosts file
   */
  public static void omit(String path, Ipv4 address) {
    if (!PATH.matcher(path).matches()) {
      return;
    }
    try {
      Path file = Path.of(path);
      if (Files.size(file) > BYTES_MAX) {
        return; // The container has filled its file.
      }
      List<String> lines = new ArrayList<>(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
      // Engines 28.0 to 29.0 write an IPv4-mapped address.
      if (lines.removeIf(
          line -> line.startsWith(address + "\t") || line.startsWith("::ffff:" + address + "\t"))) {
        overwrite(file, String.join("\n", lines) + "\n");
      }
    } catch (IOException e) {
      LOG.warn("cannot remove the ingress address {} from {}: {}", address, path, Reason.of(e));
    }
  }

  /** Rewrites the file in place: it is bind-mounted, so it must keep its inode. */
  private static void overwrite(Path file, String text) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
      while (bytes.hasRemaining()) {
        var _ = channel.write(bytes);
      }
      channel.truncate(bytes.limit());
    }
  }
}
