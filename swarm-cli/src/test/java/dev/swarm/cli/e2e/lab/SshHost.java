package dev.swarm.cli.e2e.lab;

import static java.util.function.Predicate.not;
import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A simulated host that runs an SSH server. SSH sessions see the test machine's files through an
 * in-memory overlay, and use the host's Docker Engine.
 */
public final class SshHost {
  private static final Duration BOOT_LIMIT = Duration.ofSeconds(20);

  private static final String SERVE =
      """
      set -e
      mkdir -p "$1"
      mount -t tmpfs tmpfs "$1"
      mkdir "$1/upper" "$1/work" "$1/root"
      mount -t overlay -o "lowerdir=/,upperdir=$1/upper,workdir=$1/work" root "$1/root"
      cd "$1/root"
      for dir in proc sys dev; do mount --rbind /$dir $dir; done
      mount -t tmpfs tmpfs run
      mkdir -p run/sshd run/docker ".$2"
      install -m 644 "$2/key.pub" run/sshd
      mount --bind /run/docker run/docker
      mount --bind "$2" ".$2"
      ln -s "$2/docker.sock" run/docker.sock
      rm -rf usr/bin/swarm opt/swarm var/lib/swarm
      touch opt usr/bin var/lib var/log etc # into the upper layer: they are not new when written to
      exec chroot . /usr/sbin/sshd -D -e -f "$2/sshd_config"
      """;

  private static final String SERVE_SHARED =
      """
      install -D -m 644 '@CLIENT@/key.pub' /run/sshd/key.pub &&
      exec /usr/sbin/sshd -D -e -f "$2/sshd_config"
      """;

  private final Host host;
  private final Set<String> atFirst;

  private SshHost(Host host) {
    this.host = host;
    atFirst = files();
  }

  /** Starts the server on a host that runs an engine. */
  public static SshHost start(Host host) throws IOException {
    serve(host, SERVE);
    return new SshHost(host);
  }

  /**
   * Starts a server whose sessions share their files with the host's engine. The host must have its
   * own /run and installation directories.
   *
   * @param client logs in with the returned key, which is the same for all its servers
   */
  public static Path startShared(Host host, Host client) throws IOException {
    generateKey(client.disk().resolve("key"));
    serve(host, SERVE_SHARED.replace("@CLIENT@", client.disk().toString()));
    acceptNewHosts(client);
    return client.disk().resolve("key");
  }

  private static void generateKey(Path file) {
    if (!Files.exists(file)) {
      ExternalCommands.run(
              List.of("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", file.toString()))
          .ok();
    }
  }

  private static void serve(Host host, String script) throws IOException {
    Path disk = host.disk();
    generateKey(disk.resolve("host_key"));
    generateKey(disk.resolve("key"));
    Files.writeString(
        disk.resolve("sshd_config"),
        """
        HostKey %1$s/host_key
        AuthorizedKeysFile /run/sshd/key.pub
        StrictModes no
        UsePAM no
        PermitRootLogin yes
        PidFile none
        """
            .formatted(disk));
    List<String> serve =
        List.of("sh", "-c", script, "serve", system(host).toString(), disk.toString());
    host.start(serve, Map.of(), host.log("sshd"));
    Poller.await(
        "ssh is served",
        BOOT_LIMIT,
        () -> Files.readString(host.log("sshd")).contains("Server listening"));
  }

  public String key() {
    return host.disk().resolve("key").toString();
  }

  public String url() {
    return "ssh://root@" + host.address();
  }

  /**
   * Configures ssh on {@code client} to accept new host keys without a prompt. The test machine's
   * own settings stay unchanged.
   */
  public void knownTo(Host client) throws IOException {
    acceptNewHosts(client);
  }

  private static void acceptNewHosts(Host client) throws IOException {
    Path settings = client.disk().resolve("ssh_config");
    Files.writeString(
        settings,
        """
        Host *
          UserKnownHostsFile %s/known_hosts
          StrictHostKeyChecking accept-new
          LogLevel ERROR
        """
            .formatted(client.disk()));
    client.run("mount", "--bind", settings.toString(), "/etc/ssh/ssh_config").ok();
  }

  /** Gives {@code client} the key of an account that has no shell, and returns its address. */
  public String unprivilegedLogin(Host client) throws IOException {
    knownTo(client);
    Files.writeString(
        client.disk().resolve("ssh_config"),
        "  IdentityFile " + key() + "\n",
        StandardOpenOption.APPEND);
    return "ssh://nobody@" + host.address();
  }

  /** Returns the files added ({@code +/path}) and removed ({@code -/path}) since sshd started. */
  public List<String> changes() {
    Set<String> now = files();
    return Stream.concat(
            now.stream().filter(not(atFirst::contains)).map(file -> "+" + file),
            atFirst.stream().filter(not(now::contains)).map(file -> "-" + file))
        .sorted()
        .toList();
  }

  /**
   * Lists the files in directories that an installation could write to. Skips the overlay's lower
   * layer, which other processes on the test machine may change.
   */
  private Set<String> files() {
    String list =
        """
        cd "$0/upper" && find opt usr var etc -printf '/%p\\n' &&
        cd "$0/root" && find run -xdev -printf '/%p\\n'
        """;
    return host.run("sh", "-c", list, system(host).toString())
        .ok()
        .lines()
        .filter(file -> !file.contains("/sshd"))
        .collect(toSet());
  }

  private static Path system(Host host) {
    return host.disk().resolveSibling(host.disk().getFileName() + "-system");
  }
}
