package dev.swarm.cli.daemon.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.sim.VirtualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PasswordAuthTest {
  private static final String RIGHT = "correct horse";

  private final VirtualTime time = new VirtualTime();
  private final PasswordAuth passwordAuth = new PasswordAuth(RIGHT, time);

  @Test
  void anAddressIsBlockedForAWhileAfterTooManyWrongPasswords() {
    for (int i = 0; i < PasswordAuth.WRONG_MAX; i++) {
      assertEquals(PasswordAuth.Outcome.WRONG, passwordAuth.attempt("guess " + i, "10.0.0.9"));
    }
    assertEquals(PasswordAuth.Outcome.TOO_MANY, passwordAuth.attempt(RIGHT, "10.0.0.9"));
    assertEquals(PasswordAuth.Outcome.RIGHT, passwordAuth.attempt(RIGHT, "10.0.0.7"));
    time.pass(PasswordAuth.WRONG_PERIOD.plus(Duration.ofSeconds(1)));
    assertEquals(PasswordAuth.Outcome.RIGHT, passwordAuth.attempt(RIGHT, "10.0.0.9"));
  }

  @Test
  void aByteOrderMarkIsNotPartOfThePassword(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("password"), "\uFEFF" + RIGHT + "\r\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    assertEquals(
        PasswordAuth.Outcome.RIGHT, PasswordAuth.read(file, time).attempt(RIGHT, "10.0.0.7"));
  }

  @ParameterizedTest
  @CsvSource({
    "rw----r--, correct horse, chmod 600",
    "rw-------, short, 12 characters or more",
    "rw-------, '', 12 characters or more",
  })
  void worldReadableFileOrShortPasswordIsRejected(
      String mode, String text, String why, @TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("password"), text + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    IOException refusal = assertThrows(IOException.class, () -> PasswordAuth.read(file, time));
    assertTrue(String.valueOf(refusal.getMessage()).contains(why), refusal::getMessage);
  }
}
