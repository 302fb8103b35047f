package dev.swarm.worker.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.v1.PathCheck;
import dev.swarm.v1.PathCheck.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks real directories against limits of 10 bytes and 3 files. */
class PathCheckerTest {
  @TempDir Path root = Path.of("");
  private final Map<String, String> mounts = new HashMap<>(Map.of("/", "ext4"));
  private Optional<Path> engineRoot = Optional.empty();

  @BeforeEach
  void createEngine() throws IOException {
    root = root.toRealPath();
    engineRoot = Optional.of(Files.createDirectories(root.resolve("disk/engine")));
  }

  private void write(String file, String text) throws IOException {
    Files.createDirectories(NodeVolumes.parent(root.resolve(file)));
    Files.writeString(root.resolve(file), text);
  }

  private Result check(String path) {
    PathCheck.Builder request = PathCheck.newBuilder().setPath(root.resolve(path).toString());
    return new PathChecker(engineRoot, mounts)
        .check(request.setBytesMax(10).setFilesMax(3).build())
        .getResult();
  }

  @Test
  void pathFitsUpToEitherLimit() throws IOException {
    assertEquals(Result.FITS, check("missing"));
    write("bytes/a", "12345");
    write("bytes/inner/b", "12345");
    assertEquals(Result.FITS, check("bytes"));
    write("bytes/c", "1");
    assertEquals(Result.TOO_LARGE, check("bytes"));
    assertEquals(Result.FITS, check("bytes/a"));

    for (int file = 0; file < 4; file++) {
      write("files/" + file, "");
    }
    assertEquals(Result.TOO_LARGE, check("files"));
  }

  @Test
  void onlyALinkThatIsThePathItselfIsFollowed() throws IOException {
    write("media/film", "more than ten bytes");
    Files.createSymbolicLink(root.resolve("link"), root.resolve("media"));
    Files.createDirectory(root.resolve("data"));
    Files.createSymbolicLink(root.resolve("data/link"), root.resolve("media"));

    assertEquals(Result.TOO_LARGE, check("link"));
    assertEquals(Result.FITS, check("data"));
  }

  @Test
  void innermostFileSystemDecides() throws IOException {
    mounts.put(root + "/mnt/nas", "nfs4");
    mounts.put(root + "/mnt/nas/local", "xfs");
    Files.createSymbolicLink(root.resolve("link"), root.resolve("mnt/nas/films"));

    assertEquals(Result.SHARED, check("mnt/nas/films"));
    assertEquals(Result.SHARED, check("link"));
    assertEquals(Result.FITS, check("mnt/nas/local/db"));
    assertEquals(Result.FITS, check("mnt/nas2"));
    assertEquals(Result.ENCLOSING, check("mnt"));
  }

  @Test
  void directoriesOfTheEngineAndTheDaemonAreNeverSaved() throws IOException {
    write("state/node/daemon.lock", "");
    write("state/node/swarm/certificates/swarm-node.key", "");
    write("app/daemon.lock", "");

    assertEquals(Result.SYSTEM, check("disk/engine/volumes"));
    assertEquals(Result.ENCLOSING, check("disk"));
    assertEquals(Result.SYSTEM, check("state/node"));
    assertEquals(Result.SYSTEM, check("state/node/swarm/certificates"));
    assertEquals(Result.ENCLOSING, check("state"));
    assertEquals(Result.FITS, check("app"));
  }

  @Test
  void pathsOfARemoteEngineAreInvisible() {
    engineRoot = Optional.empty();
    assertEquals(Result.INVISIBLE, check("data"));
  }
}
