package dev.swarm.cli.client.command.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionPlatformTest {
  @ParameterizedTest
  @CsvSource({"Linux, linux", "Mac OS X, darwin", "Windows 11, windows", "FreeBSD, freebsd"})
  void operatingSystemsHaveDockersNames(String javaName, String dockerName) {
    assertEquals(dockerName, VersionCommand.operatingSystem(javaName));
  }
}
