package dev.swarm.cli.client.command.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the backup commands use the {@code AWS_*} variables and the recovery file. */
class BackupCredentialsTest {
  private static final String STORED =
      "{\"RecoveryFile\":\"keys\",\"Operation\":{\"Phase\":\"done\",\"Incomplete\":%b}}";

  @TempDir private Path folder;
  private final Map<String, String> variables =
      new HashMap<>(Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "new-secret"));

  private Outcome run(String line, String reply) throws IOException {
    return new CommandRunner(
            folder, request -> request.method().equals("GET") ? FakeDaemon.ok("{}") : reply)
        .withEnvironment(variables)
        .run(line.replace("FILE", folder + "/recovery").split(" "));
  }

  private static List<String> bodies(Outcome outcome) {
    return outcome.requests().stream()
        .filter(one -> one.method().equals("POST"))
        .map(FakeDaemon.Request::body)
        .toList();
  }

  @Test
  void incompleteFirstBackupFailsButWritesTheRecoveryFile() throws IOException {
    Outcome outcome =
        run(
            "backup enable s3:store/bucket --recovery-file FILE",
            FakeDaemon.ok(STORED.formatted(true)));
    assertEquals(1, outcome.code());
    assertTrue(outcome.out().contains("safe place"), outcome.toString());
    assertEquals("keys", Files.readString(folder.resolve("recovery")));
  }

  @Test
  void updateSendsTheVariablesOnlyOnRequest() throws IOException {
    String reply = FakeDaemon.ok(STORED.formatted(false));
    String body = bodies(run("backup update --keep-weekly 0", reply)).getFirst();
    assertTrue(body.contains("\"KeepWeekly\":0"), body);
    assertFalse(body.contains("new-secret") || body.contains("KeepDaily"), body);
    assertTrue(
        bodies(run("backup update --s3-keys --recovery-file FILE", reply))
            .getFirst()
            .contains("new-secret"));
    assertEquals("keys", Files.readString(folder.resolve("recovery")));
  }

  @ParameterizedTest
  @CsvSource({
    "backup update, '', requires a setting",
    "backup update --s3-keys, '', specify --recovery-file",
    "backup update --repository s3:new/bucket, '', specify --recovery-file",
    "backup update --force, '', requires --repository",
    "backup ls --ssh-key FILE, '', --ssh-key requires --from",
    "restore --known-hosts FILE, '', --known-hosts requires --from",
    "restore --history 5e0c, '', --history requires --from",
    "backup update --image restic, '', specify --recovery-file",
    "backup update --s3-keys --recovery-file FILE, token, AWS_SESSION_TOKEN",
    "backup enable s3:store/bucket --recovery-file FILE, token, AWS_SESSION_TOKEN"
  })
  void invalidCommandSendsNothing(String line, String token, String error) throws IOException {
    variables.put("AWS_SESSION_TOKEN", token);
    Outcome outcome = run(line, "");
    assertNotEquals(0, outcome.code());
    assertTrue(outcome.err().contains(error), outcome.err());
    assertEquals(List.of(), bodies(outcome));
  }

  @ParameterizedTest
  @CsvSource({
    "cannot use the repository: Access Denied, new-secret, old new",
    "cannot use the repository: Access Denied, old-secret, old",
    "cannot use the repository: Access Denied, '', old",
    "this node is already part of a swarm, new-secret, old"
  })
  void restoreTriesTheVariablesAfterTheKeysOfTheFile(String error, String secret, String tried)
      throws IOException {
    variables.put("AWS_SECRET_ACCESS_KEY", secret);
    Files.writeString(
        folder.resolve("recovery"),
        """
        state_key: "key"
        repository {
          url: "s3:store/bucket" password: "password" image: "restic" swarm_id: "swarm"
          credentials { s3_access_key_id: "id" s3_secret_access_key: "old-secret" }
        }
        """);
    assertEquals(
        List.of(tried.split(" ")),
        bodies(run("restore --from FILE", FakeDaemon.error(500, error))).stream()
            .map(body -> body.replaceAll("(?s).*(old|new)-secret.*", "$1"))
            .toList());
  }

  @Test
  void moveSendsTheAddressAndReplacesTheRecoveryFile() throws IOException {
    Files.writeString(folder.resolve("recovery"), "old");
    String line = "backup update --repository s3:new/bucket --force --recovery-file FILE";
    String body = bodies(run(line, FakeDaemon.ok(STORED.formatted(false)))).getFirst();
    assertTrue(
        body.contains("\"NewAddress\":\"s3:new/bucket\"") && body.contains("\"Force\":true"), body);
    assertEquals("keys", Files.readString(folder.resolve("recovery")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"restore", "backup ls"})
  void flagsReplaceWhatHasChangedSinceTheRecoveryFileWasWritten(String command) throws IOException {
    String file =
        """
        state_key: "key"
        repository {
          url: "sftp:backup@vault:shop" password: "password" image: "restic" swarm_id: "swarm"
          credentials { ssh_key: "old PRIVATE KEY" ssh_known_hosts: "old host" }
        }
        """;
    Files.writeString(folder.resolve("recovery"), file);
    Files.writeString(folder.resolve("recovery.key"), "new PRIVATE KEY");
    Files.writeString(folder.resolve("recovery.hosts"), "new host");
    String line = command + " --from FILE ";
    String failure = FakeDaemon.error(500, "no engine");

    String body =
        bodies(run(line + "--ssh-key FILE.key --known-hosts FILE.hosts", failure)).getFirst();
    assertTrue(body.contains("new PRIVATE KEY") && body.contains("new host"), body);
    assertFalse(body.contains("old "), body);
    body = bodies(run(line + "--repository s3:store/bucket", failure)).getFirst();
    assertTrue(body.contains("s3:store/bucket") && body.contains("new-secret"), body);
    Outcome notAKey = run(line + "--ssh-key FILE.hosts", failure);
    assertTrue(notAKey.err().contains("needs a private SSH key"), notAKey.err());
    assertEquals(List.of(), bodies(notAKey));
    assertEquals(file, Files.readString(folder.resolve("recovery")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"backup ls", "backup ls data"})
  void listWarnsOfAFutureDate(String line) throws IOException {
    String entry = "[{\"Name\":\"data\",\"TakenAt\":\"2999-01-01T00:00:00Z\"}]";
    String status = "{\"Backups\":%s,\"Volumes\":%s}".formatted(entry, entry);
    String text = new CommandRunner(folder, _ -> FakeDaemon.ok(status)).run(line.split(" ")).out();
    assertTrue(text.contains("2999-01-01T00:00:00Z is in the future"), text);
    assertFalse(text.contains(" ago"), text);
  }
}
