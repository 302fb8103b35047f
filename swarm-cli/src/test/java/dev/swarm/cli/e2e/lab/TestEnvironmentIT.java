package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the simulated hosts that the other end-to-end tests rely on, using only Docker Engine. */
@NeedsHosts
@FullSuiteOnly
final class TestEnvironmentIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @Test
  void hostsRunContainersLosePowerAndComeBack() {
    Path files;
    try (TestEnvironment testEnvironment = TestEnvironment.open("lab")) {
      files = testEnvironment.directory();
      Host one = testEnvironment.host("one");
      Host two = testEnvironment.host("two");
      testEnvironment.journal().step("an engine serves a page to the other host");
      one.engine().start();
      one.docker(
              "run", "-d", "--name", "web", "-p", "80:80", "busybox", "httpd", "-f", "-h", "/www")
          .ok();
      Poller.await("the page is there", LIMIT, () -> two.page(one, 80).equals(BusyboxImage.PAGE));
      assertEquals("one", one.run("hostname").line());

      testEnvironment.journal().step("a cut");
      one.partition();
      assertThrows(AssertionError.class, () -> two.page(one, 80));
      one.heal();
      Poller.await("the page is back", LIMIT, () -> two.page(one, 80).equals(BusyboxImage.PAGE));

      testEnvironment.journal().step("a delay: frames pass, and not sooner than they may");
      Duration delay = Duration.ofMillis(200);
      one.delay(delay);
      Duration took =
          Poller.await("the page comes", LIMIT, () -> two.page(one, 80).equals(BusyboxImage.PAGE));
      assertTrue(took.compareTo(delay.multipliedBy(4)) >= 0, took::toString);
      one.heal();

      testEnvironment.journal().step("a loss of power");
      one.powerOff();
      assertEquals(List.of(), ownProcesses(one.disk()));
      one.powerOn();
      one.engine().start();
      assertEquals("exited", one.docker("inspect", "-f", "{{.State.Status}}", "web").line());
      one.docker("start", "web").ok();
      Poller.await("the page is back", LIMIT, () -> two.page(one, 80).equals(BusyboxImage.PAGE));
    }
    assertFalse(Files.exists(files));
    assertEquals(List.of(), ownProcesses(files));
  }

  private static List<String> ownProcesses(Path directory) {
    return ProcessHandle.allProcesses()
        .map(process -> process.info().commandLine().orElse(""))
        .filter(line -> line.contains(directory + "/"))
        .toList();
  }
}
