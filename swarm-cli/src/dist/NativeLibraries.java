import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Unpacks the native libraries for cryptography and TLS into {@code lib/native}. Otherwise each
 * start of the daemon would unpack 13 MB into {@code /tmp}, which may be read-only or mounted
 * {@code noexec}.
 */
final class NativeLibraries {
  private NativeLibraries() {}

  static Path folder(Path home) {
    return home.resolve("lib/native");
  }

  /** Must run before {@link Jars#slim}, which removes native libraries from the jars. */
  static void unpack(Path home) throws IOException {
    unpack(home, "AmazonCorrettoCryptoProvider-*.jar", "libamazonCorrettoCryptoProvider.so");
    unpack(home, "netty-tcnative-boringssl-static-*.jar", "libnetty_tcnative_linux_*.so");
  }

  private static void unpack(Path home, String jarGlob, String libraryGlob) throws IOException {
    Path folder = Files.createDirectories(folder(home));
    var library = folder.getFileSystem().getPathMatcher("glob:" + libraryGlob);
    try (DirectoryStream<Path> jars =
        Files.newDirectoryStream(home.resolve("lib/daemon"), jarGlob)) {
      for (Path jar : jars) {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
          for (ZipEntry entry : Collections.list(zip.entries())) {
            Path name = Path.of(entry.getName()).getFileName();
            if (name != null && library.matches(name)) {
              Files.copy(
                  zip.getInputStream(entry),
                  folder.resolve(name),
                  StandardCopyOption.REPLACE_EXISTING);
            }
          }
        }
      }
    }
    try (DirectoryStream<Path> unpacked = Files.newDirectoryStream(folder, libraryGlob)) {
      if (!unpacked.iterator().hasNext()) {
        throw new IOException("no " + jarGlob + " in lib/daemon contains " + libraryGlob);
      }
    }
  }
}
