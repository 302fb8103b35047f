package dev.swarm.worker.network.dns;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.network.view.Ipv4;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Corrects a container's own addresses in its /etc/hosts, so that they are as in Docker's swarm
 * mode. Call during a network plugin request, when Docker Engine is not writing the file. A path
 * that is not a container's hosts file is ignored, and a failure is only logged.
 */
public final class HostsFile {
  /** The driver option that names the hosts file from which to omit an endpoint's address. */
  public static final String OPTION = "dev.swarm.omit-from-hosts";

  /**
   * The driver option that names the hosts file in which to {@link #unmap} an endpoint's address.
   */
  public static final String UNMAP_OPTION = "dev.swarm.unmap-in-hosts";

  /** The driver option that names the hosts file for {@link #putFirst}. */
  public static final String REORDER_OPTION = "dev.swarm.reorder-hosts";

  /** The driver option with the entry for {@link #putFirst}. */
  public static final String FIRST_OPTION = "dev.swarm.first-in-hosts";

  /** Stands for the container's ID in a {@link #path}, until {@link #unmap} finds the container. */
  public static final String ANY_CONTAINER = "*";

  private static final Logger LOG = LoggerFactory.getLogger(HostsFile.class);
  private static final int BYTES_MAX = 1 << 20;
  private static final Pattern PATH = Pattern.compile("/[^\\x00]*/containers/[0-9a-f]{64}/hosts");
  private static final Pattern ANY_PATH = Pattern.compile("(/[^\\x00]*/containers)/\\*/hosts");

  private static final Pattern ENTRY = Pattern.compile("([\\d.]+)(?: ([\\w.-]+))?");

  private HostsFile() {}

  public static String path(String engineRoot, String containerId) {
    return engineRoot + "/containers/" + containerId + "/hosts";
  }

  /** Whether an engine writes a plugin's addresses as {@code ::ffff:10.0.1.5}: 28.0 to 29.0 do. */
  public static boolean hasMappedAddresses(String engineVersion) {
    return engineVersion.startsWith("28.") || engineVersion.startsWith("29.0.");
  }

  /**
   * Rewrites an IPv4-mapped address as plain IPv4, which programs such as ping need. The engine
   * then no longer recognizes the line, so {@link #omit} it when the container leaves the network.
   *
   * @return the file that changed
   */
  public static Optional<String> unmap(String path, Ipv4 address) {
    return replaceInNewest(path, "::ffff:" + Pattern.quote(address + "\t"), address + "\t");
  }

  /**
   * Moves an address to the top, because a server that listens on its host name gets the first one.
   *
   * @param entry {@code ADDRESS} or {@code ADDRESS NAME}
   */
  public static void putFirst(String path, String entry) {
    Matcher parts = ENTRY.matcher(entry);
    if (parts.matches()) {
      String line = "(" + Pattern.quote(parts.group(1) + "\t") + ".*\n)";
      var _ = replaceInNewest(path, "\\A(?:" + line + ")?((?s:.*?))^" + line, "$3$2");
    }
  }

  /**
   * Adds an entry with a name at the top, before the engine has written it. Engine 20.10 makes no
   * later call to the plugin if the container uses {@code docker_gwbridge}.
   */
  public static void addFirst(String path, String entry) {
    Matcher parts = ENTRY.matcher(entry);
    if (parts.matches() && parts.group(2) != null) {
      replace(
          path,
          "\\A(?!(?s:.*)^" + Pattern.quote(parts.group(1) + "\t") + ")",
          entry.replace(' ', '\t') + "\n");
    }
  }

  private static Optional<String> replaceInNewest(
      String path, String lineStart, String replacement) {
    Matcher any = ANY_PATH.matcher(path);
    for (String file : any.matches() ? newestFirst(Path.of(any.group(1))) : List.of(path)) {
      if (replace(file, lineStart, replacement)) {
        return Optional.of(file);
      }
    }
    return Optional.empty();
  }

  /** Lists all hosts files. An older one can still have an address that has since been reused. */
  private static List<String> newestFirst(Path containers) {
    try (Stream<Path> directories = Files.list(containers)) {
      return directories
          .map(directory -> directory.resolve("hosts").toFile())
          .filter(File::isFile)
          .map(file -> Map.entry(file.getPath(), file.lastModified()))
          .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
          .map(Map.Entry::getKey)
          .toList();
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("cannot find the container's hosts file in {}: {}", containers, Reason.of(e));
      return List.of();
    }
  }

  /**
   * Removes an address. If the ingress address stayed, programs that resolve their own host name
   * could announce that address to their peers. The engine does not know which network is the
   * ingress network.
   */
  public static void omit(String path, Ipv4 address) {
    replace(path, "(::ffff:)?" + Pattern.quote(address + "\t") + ".*\n?", "");
  }

  /** Returns whether the file has a match. */
  private static boolean replace(String path, String lineStart, String replacement) {
    if (!PATH.matcher(path).matches()) {
      return false;
    }
    try {
      Path file = Path.of(path);
      if (Files.size(file) > BYTES_MAX) {
        return false; // The container has filled its file.
      }
      String text = Files.readString(file, StandardCharsets.ISO_8859_1);
      Matcher lines = Pattern.compile("(?md)^" + lineStart).matcher(text);
      if (lines.find()) {
        overwrite(file, lines.replaceAll(replacement));
        return true;
      }
    } catch (IOException e) {
      LOG.warn("cannot correct the container's addresses in {}: {}", path, Reason.of(e));
    }
    return false;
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
