package dev.swarm.cli.e2e.differential;

import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A registry with several versions of two images. Each project has its own tags, which move. */
record ImageRegistry(Host host) {
  static final String PLAIN = "plain";

  /** Declares a volume with a file in it. */
  static final String WITH_VOLUME = "with-volume";

  /** Like {@link #WITH_VOLUME}, but each engine has it, and the registry does not. */
  static final String UNPUBLISHED = "unpublished";

  private static final int VERSIONS = 4;
  private static final String VOLUME = "COPY file /uploads/from-image\nVOLUME /uploads\n";
  private static final String COPY_MANIFEST =
      """
      type=$(curl -fsS --noproxy '*' -o "$1" -w '%{content_type}' "$2" \
        -H 'Accept: application/vnd.docker.distribution.manifest.v2+json' \
        -H 'Accept: application/vnd.oci.image.manifest.v1+json')
      curl -fsS --noproxy '*' -T "$1" -H "Content-Type: $type" "$3"
      """;

  String address() {
    return host.address() + ":5000";
  }

  /** Starts the registry, and fills it from the host's engine. */
  void start() {
    Path config = host.disk().resolve("registry.yaml");
    ProjectFiles.write(
        config,
        """
        version: 0.1
        log: {accesslog: {disabled: true}}
        # With files, a read of a manifest fails while another seed tags it.
        storage: {inmemory: {}}
        http: {addr: "%s"}
        """
            .formatted(address()));
    Path log = host.log("registry");
    host.start(List.of("docker-registry", "serve", config.toString()), Map.of(), log);
    Poller.await(
        "the registry listens",
        SwarmDriver.LIMIT,
        () -> Files.readString(log).contains("listening"));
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
    String manifests = "http://%s/v2/%s/manifests/".formatted(address(), image);
    String file = host.disk().resolve(tag + ".manifest").toString();
    host.run("sh", "-ec", COPY_MANIFEST, "sh", file, manifests + version, manifests + tag).ok();
  }
}
