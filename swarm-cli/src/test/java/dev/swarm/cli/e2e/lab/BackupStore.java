package dev.swarm.cli.e2e.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A host that serves one directory with rclone, as S3 and as SFTP. */
public record BackupStore(Host host) {
  public static final String SECRET = "secret-of-the-store";
  private static final String KEY_ID = "key-of-the-store";

  public static BackupStore start(TestEnvironment lab) throws IOException {
    BackupStore store = new BackupStore(lab.host("store"));
    Files.createDirectories(store.files().resolve("bucket"));
    for (String key : List.of("client", "server")) {
      store.host.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", store.file(key)).ok();
    }
    Files.writeString(
        Path.of(store.file("known_hosts")),
        "[%s]:2022 %s"
            .formatted(store.host.address(), Files.readString(Path.of(store.file("server.pub")))));
    store.serve("s3", 9000, "--auth-key=" + KEY_ID + "," + SECRET);
    store.serve(
        "sftp",
        2022,
        "--key=" + store.file("server"),
        "--authorized-keys=" + store.file("client.pub"));
    return store;
  }

  private void serve(String protocol, int port, String... options) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "rclone",
                "serve",
                protocol,
                files().toString(),
                "--addr=" + host.address() + ":" + port,
                "--config=/dev/null",
                "--cache-dir=" + file("cache")));
    command.addAll(List.of(options));
    var _ = host.start(command, Map.of(), host.log("rclone-" + protocol));
    Poller.await(
        "the store serves " + protocol,
        SwarmDriver.LIMIT,
        () -> host.run("ss", "-ltn").ok().contains(":" + port));
  }

  private String file(String name) {
    return host.disk().resolve(name).toString();
  }

  /** Returns the directory that is served. */
  public Path files() {
    return host.disk().resolve("files");
  }

  public Path recoveryFile() {
    return host.disk().resolve("swarm.recovery");
  }

  public String s3() {
    return "s3:http://" + host.address() + ":9000/bucket/swarm";
  }

  public static Map<String, String> s3Keys() {
    return Map.of("AWS_ACCESS_KEY_ID", KEY_ID, "AWS_SECRET_ACCESS_KEY", SECRET);
  }

  public CommandResult enableS3(Host manager, String... flags) {
    return swarm(
        manager, concat(flags, "backup", "enable", s3(), "--recovery-file=" + recoveryFile()));
  }

  /** Enables backups in a second repository, as a restored swarm must. */
  public CommandResult enableSecondS3(Host manager) {
    return swarm(
        manager, "backup", "enable", s3() + "-2", "--recovery-file=" + file("second.recovery"));
  }

  public CommandResult enableSftp(Host manager, String... flags) {
    return swarm(
        manager,
        concat(
            flags,
            "backup",
            "enable",
            "sftp://backup@" + host.address() + ":2022/swarm",
            "--recovery-file=" + recoveryFile(),
            "--ssh-key=" + file("client"),
            "--known-hosts=" + file("known_hosts")));
  }

  private static String[] concat(String[] last, String... first) {
    return Stream.concat(Stream.of(first), Stream.of(last)).toArray(String[]::new);
  }

  /** Runs a command with the store's keys, and with time for a backup or a restore. */
  public static CommandResult swarm(Host manager, String... words) {
    CommandResult result =
        ExternalCommands.run(
            List.of(
                concat(
                    words, DaemonProcess.program().toString(), "--host=" + manager.daemon().url())),
            s3Keys(),
            Duration.ofMinutes(10));
    manager.lab().journal().ran(result);
    return result;
  }
}
