package dev.swarm.worker.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.worker.os.files.TestTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostPathStagingTest {
  private static final String KEPT = "data-replaced-20270101-033000";

  @TempDir Path root = Path.of("");

  private static boolean install(Path target, boolean mountPoint, boolean singleFile, String text)
      throws IOException {
    try (HostPathStaging staging = new HostPathStaging(target, mountPoint, 0)) {
      Path data = Files.createDirectory(staging.root().resolve("data"));
      Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-x---"));
      Files.writeString(data.resolve(HostFiles.FILE), text);
      return staging.install(singleFile, KEPT);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void repeatedInstallsKeepAllEarlierFiles(boolean mountPoint) throws IOException {
    Path target = root.resolve("shop/data");
    assertFalse(install(target, mountPoint, false, "1"));
    Object inode = Files.getAttribute(target, "unix:ino");
    assertTrue(install(target, mountPoint, false, "2"));
    assertEquals(inode, Files.getAttribute(target, "unix:ino"));
    assertTrue(install(target, mountPoint, false, "3"));
    assertEquals("3", Files.readString(target.resolve("file")));
    assertEquals("rwxr-x---", PosixFilePermissions.toString(Files.getPosixFilePermissions(target)));
    Path aside = mountPoint ? target : root.resolve("shop");
    assertEquals("1", Files.readString(aside.resolve(KEPT + "/file")));
    assertEquals("2", Files.readString(aside.resolve(KEPT + "-2/file")));
  }

  @Test
  void singleFileReplacesTheEmptyDirectoryThatAnEngineMade() throws IOException {
    Path target = Files.createDirectory(root.resolve("app.db"));
    assertFalse(install(target, false, true, "1"));
    assertEquals("1", Files.readString(target));
    assertEquals(List.of("app.db"), List.of(root.toFile().list()));
  }

  @Test
  void linkGetsItsLostTargetBack() throws IOException {
    Path link = Files.createDirectory(root.resolve("shop")).resolve("docs");
    Files.createSymbolicLink(link, Path.of("../disk/docs"));
    assertFalse(install(HostFiles.withoutLinks(link), false, false, "1"));
    assertTrue(Files.isSymbolicLink(link));
    assertEquals("1", Files.readString(link.resolve("file")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void directoryGetsTheAclsOfTheBackupAndTheReplacedOneKeepsItsOwn(boolean mountPoint)
      throws IOException {
    Path target = Files.createDirectory(root.resolve("data"));
    Files.writeString(target.resolve("file"), "new");
    TestTrees.setAcls(target, 1001);
    String replaced = TestTrees.acls(target);
    for (boolean hasAcls : List.of(true, false)) {
      try (HostPathStaging staging = new HostPathStaging(target, mountPoint, 0)) {
        Path data = Files.createDirectory(staging.root().resolve("data"));
        if (hasAcls) {
          TestTrees.setAcls(data, 1002);
        }
        String saved = TestTrees.acls(data);
        assertEquals(hasAcls, staging.install(false, KEPT));
        assertEquals(saved, TestTrees.acls(target));
      }
    }
    assertEquals(replaced, TestTrees.acls((mountPoint ? target : root).resolve(KEPT)));
  }
}
