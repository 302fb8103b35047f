package dev.swarm.cli.e2e.lab;

import dev.swarm.core.model.spec.DefaultImage;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Builds images from the Caddy, Traefik, nginx, Postgres, Python and restic installed on this
 * machine, so that no registry is needed. Each image is configured like the official one, as far as
 * the example stack needs.
 */
public final class RealImages {
  /** Starts a script that fills the directory $root, with a shell in it. */
  private static final String PROLOGUE =
      """
      set -eu
      PATH=$PATH:/usr/sbin
      root=$1
      mkdir -p "$root/bin" "$root/etc"
      mkdir -m 1777 "$root/tmp"
      cp /bin/busybox "$root/bin/"
      for applet in sh cat mv sleep; do ln -s busybox "$root/bin/$applet"; done
      printf 'root:x:0:0::/:/bin/sh\\napp:x:999:999::/tmp:/bin/sh\\n' >"$root/etc/passwd"
      printf 'root:x:0:\\napp:x:999:\\n' >"$root/etc/group"
      add_with_libraries() {
        cp -L --parents "$@" $(ldd "$@" | grep -o '/[^ ]* (' | tr -d '(' | sort -u) "$root"
      }
      """;

  private static final String TRAEFIK =
      """
      cp "$(command -v traefik)" "$root/bin/"
      # Traefik needs the dynamic loader, which ldd lists only for programs that use libraries.
      add_with_libraries /bin/true
      """;

  private static final String NGINX =
      """
      add_with_libraries "$(command -v nginx)" "$(command -v curl)"
      ln -s "$(command -v nginx)" "$(command -v curl)" "$root/bin/"
      html=$root/usr/share/nginx/html
      mkdir -p "$root/etc/nginx/conf.d" "$root/var/lib/nginx" "$html"
      echo "$2" >"$html/index.html"
      echo other >"$html/other.html"
      echo 'server { root /usr/share/nginx/html; }' >"$root/etc/nginx/conf.d/default.conf"
      cat >"$root/etc/nginx/nginx.conf" <<'END'
      daemon off;
      user app;
      pid /tmp/nginx.pid;
      error_log stderr;
      events {}
      http { access_log off; include /etc/nginx/conf.d/*.conf; }
      END
      """;

  private static final String PYTHON =
      """
      locate() { /usr/bin/python3 -c "import $1; print(getattr($1, '__file__', ''))"; }
      add_with_libraries /usr/bin/python3 $(locate mmap)
      cp -rL --parents "$(locate os)" "$(dirname "$(locate encodings)")" "$root"
      """;

  private static final String POSTGRES =
      """
      home=$2
      add_with_libraries "$home"/bin/postgres "$home"/bin/initdb "$home"/bin/psql \\
        "$home"/bin/pg_isready "$home"/bin/pg_dump "$home"/lib/plpgsql.so "$home"/lib/dict_snowball.so
      mkdir -p "$root/usr/share"
      cp -a /usr/share/postgresql /usr/share/zoneinfo "$root/usr/share/"
      install -d -o 999 -g 999 -m 700 "$root/var/lib/postgresql/data" "$root/backups"
      install -d -o 999 -g 999 "$root/var/run/postgresql"
      cat >"$root/bin/start-postgres" <<'END'
      #!/bin/sh -e
      if [ ! -s "$PGDATA/PG_VERSION" ]; then
        initdb --no-sync --username=postgres --pwfile="$POSTGRES_PASSWORD_FILE" --auth-local=trust \\
          --auth-host=scram-sha-256
        echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
      fi
      exec postgres -c 'listen_addresses=*'
      END
      chmod +x "$root/bin/start-postgres"
      """;

  private static final String RESTIC =
      """
      add_with_libraries /bin/true "$(command -v ssh)" "$(command -v curl)"
      cp "$(command -v restic)" "$root/bin/"
      """;

  /**
   * The engines that get an image.
   *
   * @param scratch a directory that the engines' clients can read
   * @param docker runs the Docker CLI with the given arguments, for each engine
   */
  public record Engines(Path scratch, Consumer<List<String>> docker) {}

  private RealImages() {}

  private static Engines into(List<Host> hosts) {
    return new Engines(
        hosts.getFirst().lab().directory(),
        words -> hosts.forEach(host -> host.docker(words.toArray(String[]::new)).ok()));
  }

  /** Gets the name of the proxy's default image, and {@code caddy:2.11.2} for backends. */
  public static void caddy(List<Host> hosts) {
    caddy(into(hosts));
  }

  public static void caddy(Engines engines) {
    build(
        DefaultImage.CADDY.reference(),
        engines,
        "cp \"$(command -v caddy)\" \"$root/bin/\"; ln -s busybox \"$root/bin/wget\";"
            + " add_with_libraries /bin/true",
        "",
        "ENV PATH=/bin");
    engines.docker().accept(List.of("tag", DefaultImage.CADDY.reference(), "caddy:2.11.2"));
  }

  /** Gets the name of the default image for backups. */
  public static void restic(List<Host> hosts) {
    restic(into(hosts));
  }

  public static void restic(Engines engines) {
    build(
        "restic/restic:0.18.1",
        engines,
        RESTIC,
        "",
        "ENV PATH=/bin:/usr/bin",
        "ENTRYPOINT [\"restic\"]");
  }

  /** The server of the newest installed Debian package. The file is missing if there is none. */
  public static Path postgresServer() {
    File versions = new File("/usr/lib/postgresql");
    return Arrays.stream(Objects.requireNonNullElse(versions.listFiles(), new File[0]))
        .map(version -> version.toPath().resolve("bin/postgres"))
        .filter(Files::isExecutable)
        .max(Comparator.naturalOrder())
        .orElse(versions.toPath().resolve("VERSION/bin/postgres"));
  }

  /** Has only the built-in modules and mmap, so run {@code python3 -S}. */
  public static void python(String tag, List<Host> hosts) {
    build(tag, hosts, PYTHON, "", "ENV PATH=/bin:/usr/bin");
  }

  public static void traefik(String tag, List<Host> hosts) {
    build(tag, hosts, TRAEFIK, "", "ENV PATH=/bin", "ENTRYPOINT [\"traefik\"]");
  }

  /**
   * With the example stack's config, serves {@code page} at {@code /}, and the word "other" at
   * {@code /other.html}.
   */
  public static void nginx(String tag, String page, List<Host> hosts) {
    build(tag, hosts, NGINX, page, "ENV PATH=/bin", "CMD [\"nginx\"]");
  }

  /** Exits immediately, and logs that it cannot open {@code /missing.conf}. */
  public static void brokenNginx(String tag, List<Host> hosts) {
    build(tag, hosts, NGINX, "", "ENV PATH=/bin", "CMD [\"nginx\", \"-c\", \"/missing.conf\"]");
  }

  /** Initializes an empty data directory with the password in {@code POSTGRES_PASSWORD_FILE}. */
  public static void postgres(String tag, List<Host> hosts) {
    postgres(tag, into(hosts));
  }

  /** Like the official image, declares the data directory as a {@code VOLUME}. */
  public static void postgresWithVolume(String tag, List<Host> hosts) {
    postgres(tag, into(hosts), List.of("VOLUME /var/lib/postgresql/data"));
  }

  /** Has only a shell, and declares {@code /data} and {@code /tmp} as volumes. */
  public static void shellWithVolumes(String tag, List<Host> hosts) {
    build(
        tag,
        hosts,
        "mkdir \"$root/data\"; echo image >\"$root/data/file\"",
        "",
        "ENV PATH=/bin",
        "VOLUME /data /tmp");
  }

  public static void postgres(String tag, Engines engines) {
    postgres(tag, engines, List.of());
  }

  private static void postgres(String tag, Engines engines, List<String> further) {
    Path home = postgresServer().resolve("../..").normalize();
    List<String> instructions = new ArrayList<>(further);
    instructions.add("ENV PATH=/bin:" + home + "/bin PGDATA=/var/lib/postgresql/data TZ=UTC");
    instructions.add("USER app");
    instructions.add("CMD [\"start-postgres\"]");
    build(tag, engines, POSTGRES, home.toString(), instructions.toArray(String[]::new));
  }

  private static void build(
      String tag, List<Host> hosts, String script, String argument, String... instructions) {
    build(tag, into(hosts), script, argument, instructions);
  }

  private static void build(
      String tag, Engines engines, String script, String argument, String... instructions) {
    String root = engines.scratch().resolve("real-image").toString();
    String tar = root + ".tar";
    ExternalCommands.run(List.of("sh", "-c", PROLOGUE + script, "build", root, argument)).ok();
    ExternalCommands.run(List.of("tar", "-C", root, "--numeric-owner", "-cf", tar, ".")).ok();
    List<String> words = new ArrayList<>(List.of("import"));
    for (String instruction : instructions) {
      words.addAll(List.of("-c", instruction));
    }
    words.addAll(List.of(tar, tag));
    engines.docker().accept(words);
    ExternalCommands.run(List.of("rm", "-rf", root, tar)).ok();
  }
}
