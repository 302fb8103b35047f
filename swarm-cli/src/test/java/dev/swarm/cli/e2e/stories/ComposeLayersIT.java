package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.ComposeFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Edits a read-only directory that is an image layer. {@code layers.files} sets its size. */
@NeedsHosts
@FullSuiteOnly
final class ComposeLayersIT {
  private static final int FILES = Integer.getInteger("layers.files", 2_000);
  private static final int EDIT_BYTES_MAX = 50_000;
  private static final String PROJECT =
      """
      == compose.yaml
      services:
        web:
          image: busybox
          command: sleep 600
          stop_grace_period: 0s
          deploy: {update_config: {monitor: 100ms}}
          volumes: ["./www:/site:ro"]
      """;

  /** Prints every path's type, mode, owner and content. */
  private static final String LISTING =
      "cd %s && (find . -mindepth 1 -exec stat -c '%%n %%f %%u %%g' {} +;"
          + " find . -type f -exec md5sum {} +; readlink current) | LC_ALL=C sort | md5sum";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("compose-layers");

  @ParameterizedTest
  @CsvSource({"NEWER, false, 0", "NEWER, true, 0", "STOCK, false, 1"})
  void editStoresOnlyTheEditedFiles(EngineKind engine, boolean containerd, int buildKit)
      throws IOException {
    Host manager = lab.host("manager");
    manager.engine().of(engine);
    if (engine == EngineKind.NEWER) {
      manager.engine().with("--feature=containerd-snapshotter=" + containerd);
    }
    SwarmSetup.start(manager);
    Site site =
        new Site(manager, ComposeFixture.write(manager.disk().resolve("shop"), PROJECT), buildKit);
    for (int i = 0; i < FILES; i++) {
      site.write(i / 100 + "/" + i, (i + "\n").repeat(200));
    }
    Path link = Files.createSymbolicLink(site.folder.resolve("www/current"), Path.of("1"));
    long whole = site.storedBy("up -d --wait");

    lab.journal().step("edit a file");
    site.write("1/100", "edited");
    long edit = site.storedBy("up -d --wait");
    lab.journal().step("stored %d bytes at first, and %d for an edit".formatted(whole, edit));
    assertTrue(edit < EDIT_BYTES_MAX, () -> edit + " bytes");
    site.assertUp("web: unchanged");

    lab.journal().step("restart with a new file, a new mode and another link");
    site.write("new/page", "new");
    Files.setPosixFilePermissions(
        site.folder.resolve("www/4"), PosixFilePermissions.fromString("rwx------"));
    Files.delete(link);
    Files.createSymbolicLink(link, Path.of("new"));
    assertTrue(site.storedBy("restart web") < EDIT_BYTES_MAX);

    lab.journal().step("restart without a file, and with the next edit");
    Files.delete(site.folder.resolve("www/2/200"));
    assertFalse(site.storedBy("restart web") < EDIT_BYTES_MAX);
    site.write("3/300", "edited");
    assertTrue(site.storedBy("restart web") < EDIT_BYTES_MAX);
    site.assertUp("web: unchanged");

    lab.journal().step("lose the cache");
    manager.run("rm", "-r", manager.disk().resolve("cache").toString()).ok();
    site.assertUp("web: unchanged");

    lab.journal().step("change only the base image");
    String docker = "docker -H " + manager.engine().url();
    manager
        .run(
            "sh",
            "-c",
            "%1$s commit -c 'ENV A=B' $(%1$s create busybox sh) busybox".formatted(docker))
        .ok();
    site.assertUp("web: updated (image)");
  }

  private record Site(Host host, Path folder, int buildKit) {
    void write(String name, String content) throws IOException {
      Path file = folder.resolve("www").resolve(name);
      Files.createDirectories(file.getParent());
      Files.writeString(file, content);
    }

    /** The output of a slow build precedes the report. */
    void assertUp(String report) {
      String output = compose("up -d").ok();
      assertTrue(output.lines().anyMatch(report::equals), output);
    }

    /** Returns the bytes that the manager stores for a command, whose task must see the files. */
    long storedBy(String words) throws IOException {
      long before = stored();
      compose(words).ok();
      assertEquals(
          host.run("sh", "-c", LISTING.formatted(folder.resolve("www"))).ok(),
          host.swarm("exec", "shop_web", "sh", "-c", LISTING.formatted("/site")).ok());
      return stored() - before;
    }

    private long stored() throws IOException {
      Path images = host.daemon().data().resolve("swarm/manager/images");
      if (Files.notExists(images)) {
        return 0;
      }
      try (Stream<Path> files = Files.walk(images)) {
        return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
      }
    }

    CommandResult compose(String words) {
      Stream<String> program =
          Stream.of(
              "env",
              "-C",
              folder.toString(),
              "XDG_CACHE_HOME=" + host.disk().resolve("cache"),
              "DOCKER_BUILDKIT=" + buildKit,
              // The installed engine's own client can use BuildKit without buildx.
              "PATH=" + (buildKit == 1 ? "/usr/bin:" : "") + System.getenv("PATH"),
              "DOCKER_HOST=" + host.engine().url(),
              "SWARM_HOST=" + host.daemon().url(),
              DaemonProcess.program().toString(),
              "compose");
      CommandResult result =
          host.run(Stream.concat(program, Stream.of(words.split(" "))).toArray(String[]::new));
      host.lab().journal().ran(result);
      return result;
    }
  }
}
