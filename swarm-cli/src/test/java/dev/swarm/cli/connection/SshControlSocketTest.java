package dev.swarm.cli.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the system's ssh only to print its settings. */
final class SshControlSocketTest {
  private static final String SSH = "/usr/bin/ssh";

  @TempDir Path folder;

  @BeforeAll
  static void requireSsh() {
    assumeTrue(Files.isExecutable(Path.of(SSH)), "needs openssh-client");
  }

  private Optional<SshControlSocket> find(String settings, Map<String, String> environment)
      throws IOException {
    Path file = Files.writeString(folder.resolve("config"), settings + "\n");
    return SshControlSocket.find(
        List.of(SSH, "-F", file.toString(), "--", "manager"), environment, folder);
  }

  private SshControlSocket socket(String settings) throws IOException {
    return find(settings, Map.of()).orElseThrow();
  }

  @Test
  void onlyEqualLoginsShareASocket() throws IOException {
    SshControlSocket plain = socket("");
    assertEquals(plain, socket("# ControlMaster auto"));
    for (String other : List.of("User other", "Port 2", "HostName other", "IdentityFile /key")) {
      assertNotEquals(plain, socket(other), other);
    }
    assertNotEquals(plain, find("", Map.of("SSH_AUTH_SOCK", "/agent")).orElseThrow());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ControlMaster no",
        "controlmaster=auto",
        "ControlPath none",
        "ForwardAgent yes",
        "LocalForward 8080 localhost:80",
        "ProxyJump other",
        "NoSuchOption 1"
      })
  void settingPreventsSharing(String setting) throws IOException {
    assertEquals(Optional.empty(), find(setting, Map.of()));
  }

  @Test
  void variablePreventsSharing() throws IOException {
    assertEquals(Optional.empty(), find("", Map.of("SWARM_SSH_REUSE", "0")));
  }

  @Test
  void directoryMustBePrivateAndNoLink() throws IOException {
    Path directory = socket("").path().getParent();
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwx---"));
    assertEquals(Optional.empty(), find("", Map.of()));

    Files.delete(directory);
    Files.createSymbolicLink(directory, folder);
    assertEquals(Optional.empty(), find("", Map.of()));
  }

  @Test
  void oldLoginIsNotReused() throws IOException {
    SshControlSocket socket = socket("");
    Instant login = Files.getLastModifiedTime(Files.createFile(socket.path())).toInstant();
    assertTrue(socket.hasRecentMaster(login.plus(Duration.ofMinutes(9))));
    assertFalse(socket.hasRecentMaster(login.plus(Duration.ofMinutes(11))));
  }
}
