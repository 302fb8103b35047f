package dev.swarm.worker.network.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.network.view.Ipv4;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostsFileTest {
  private static final Ipv4 INGRESS = Ipv4.of("10.0.0.5");

  @TempDir Path root;

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.5", "::ffff:10.0.0.5"})
  void removesOnlyTheAddressAndKeepsTheInode(String written) throws IOException {
    Path file = Path.of(HostsFile.path(root.toString(), "a".repeat(64)));
    FakeProcFilesystem.write(file, "10.0.0.50\tdb\n" + written + "\tweb\n10.0.1.5\tweb\n");
    Path sameInode = Files.createLink(root.resolve("mounted"), file);

    HostsFile.omit(file.toString(), INGRESS);

    assertEquals("10.0.0.50\tdb\n10.0.1.5\tweb\n", Files.readString(sameInode));
  }

  @Test
  void unmapRewritesOnlyTheEndpointsAddress() throws IOException {
    Path file = Path.of(HostsFile.path(root.toString(), "a".repeat(64)));
    FakeProcFilesystem.write(file, "::ffff:10.0.0.50\tdb\n::ffff:10.0.0.5\tweb\n");

    HostsFile.unmap(file.toString(), INGRESS);

    assertEquals("::ffff:10.0.0.50\tdb\n10.0.0.5\tweb\n", Files.readString(file));
  }

  @Test
  void putFirstMovesOnlyTheEndpointsLine() throws IOException {
    Path file = Path.of(HostsFile.path(root.toString(), "a".repeat(64)));
    FakeProcFilesystem.write(file, "10.0.0.50\tweb\n10.0.0.5\tweb\n10.0.1.5\tweb\n");

    HostsFile.putFirst(HostsFile.path(root.toString(), HostsFile.ANY_CONTAINER), "10.0.0.5");

    assertEquals("10.0.0.5\tweb\n10.0.0.50\tweb\n10.0.1.5\tweb\n", Files.readString(file));
  }

  @Test
  void entryThatIsAddedEarlyIsListedOnce() throws IOException {
    Path file = Path.of(HostsFile.path(root.toString(), "a".repeat(64)));
    FakeProcFilesystem.write(file, "10.0.1.5\tweb\n");
    String expected = "10.0.0.5\tweb\n10.0.1.5\tweb\n";

    HostsFile.addFirst(file.toString(), "10.0.0.5 web");
    HostsFile.addFirst(file.toString(), "10.0.0.5 web");
    assertEquals(expected, Files.readString(file));
    FakeProcFilesystem.write(file, expected + "10.0.0.5\tweb\n");
    HostsFile.putFirst(file.toString(), "10.0.0.5 web");
    HostsFile.putFirst(file.toString(), "10.0.0.5 web");
    assertEquals(expected, Files.readString(file));
  }

  @Test
  void fileThatIsNotAContainersHostsFileIsNotChanged() throws IOException {
    Path file = Files.writeString(root.resolve("hosts"), "10.0.0.5\tweb\n");

    HostsFile.omit(file.toString(), INGRESS);

    assertEquals("10.0.0.5\tweb\n", Files.readString(file));
  }
}
