package dev.swarm.cli.e2e.differential;

import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/**
 * A registry with several versions of two images, and another that needs a login. Each project has
 * its own tags, which move.
 */
record ImageRegistry(Host host) {
  static final String PLAIN = "plain";

  /** Declares a volume with a file in it. */
  static final String WITH_VOLUME = "with-volume";

  /** Like {@link #WITH_VOLUME}, but each engine has it, and the registry does not. */
  static final String UNPUBLISHED = "unpublished";

  /** Like {@link #PLAIN}, but only in the registry that needs a login. */
  static final String PRIVATE = "private";

  private static final String USER = "owner";
  private static final String PASSWORD = "secret";
  private static final int VERSIONS = 4;
  private static final String VOLUME = "COPY file /uploads/from-image\nVOLUME /uploads\n";
  private static final String COPY_MANIFEST =
      """
      type=$(curl -fsS -u "$4" --noproxy '*' -o "$1" -w '%{content_type}' "$2" \
        -H 'Accept: application/vnd.docker.distribution.manifest.v2+json' \
        -H 'Accept: application/vnd.oci.image.manifest.v1+json')
      curl -fsS -u "$4" --noproxy '*' -T "$1" -H "Content-Type: $type" "$3"
      """;

  String address() {
    return host.address() + ":5000";
  }

  String privateAddress() {
    return host.address() + ":5001";
  }

  /** Returns the directory of a {@code docker} configuration with the user's login. */
  Path login() {
    return host.disk().resolve("login");
  }

  private void serve(String name, String address, String more) {
    Path config = host.disk().resolve(name + ".yaml");
    ProjectFiles.write(
        config,
        """
        version: 0.1
        log: {accesslog: {disabled: true}}
        # With files, a read of a manifest fails while another seed tags it.
        storage: {inmemory: {}}
        http: {addr: "%s"}
        %s
        """
            .formatted(address, more));
    Path log = host.log(name);
    host.start(List.of("docker-registry", "serve", config.toString()), Map.of(), log);
    Poller.await(
        "the registry listens",
        SwarmDriver.LIMIT,
        () -> Files.readString(log).contains("listening"));
  }

  private void startPrivate() {
    Path users = host.disk().resolve("htpasswd");
    ProjectFiles.write(
        users, USER + ":" + OpenBSDBCrypt.generate(PASSWORD.toCharArray(), new byte[16], 4));
    serve(
        "private-registry",
        privateAddress(),
        "auth: {htpasswd: {realm: test, path: '%s'}}".formatted(users));
    String config = "--config=" + login();
    host.docker(config, "login", "-u", USER, "-p", PASSWORD, privateAddress()).ok();
    String image = privateAddress() + "/" + PRIVATE + ":0";
    build(host, PRIVATE, "ENV VERSION=" + PRIVATE);
    host.docker("tag", address() + "/" + PRIVATE, image).ok();
    host.docker(config, "push", image).ok();
  }

  /** Starts the registries, and fills them from the host's engine. */
  void start() {
    serve("registry", address(), "");
    startPrivate();
    for (String image : List.of(PLAIN, WITH_VOLUME)) {
      for (int version = 0; version < VERSIONS; version++) {
        build(
            host,
            image + ":" + version,
            (image.equals(PLAIN) ? "" : VOLUME) + "ENV VERSION=" + version);
      }
      host.docker("push", "--all-tags", address() + "/" + image).ok();
    }
  }

  void buildUnpublished(Host builder) {
    build(builder, UNPUBLISHED, VOLUME);
  }

  private void build(Host builder, String image, String instructions) {
    Path context = builder.disk().resolve("image");
    ProjectFiles.write(context.resolve("Dockerfile"), "FROM busybox\n" + instructions);
    ProjectFiles.write(context.resolve("file"), "from the image");
    builder.docker("build", "-t", address() + "/" + image, context.toString()).ok();
  }

  /** Points a tag to a version, and changes no engine's tags. */
  void tag(String image, String tag, int version) {
    String manifests =
        "http://%s/v2/%s/manifests/"
            .formatted(image.equals(PRIVATE) ? privateAddress() : address(), image);
    String file = host.disk().resolve(tag + ".manifest").toString();
    host.run(
            "sh",
            "-ec",
            COPY_MANIFEST,
            "sh",
            file,
            manifests + version,
            manifests + tag,
            USER + ":" + PASSWORD)
        .ok();
  }
}
