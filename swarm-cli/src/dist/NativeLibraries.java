import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Unpacks the crypto provider's native library into {@code lib/native}. Otherwise each start of the
 * daemon would unpack 10 MB into {@code /tmp}, which may be read-only or mounted {@code noexec}.
 */
final class NativeLibraries {
  private static final String JAR = "AmazonCorrettoCryptoProvider-*.jar";
  private static final String PACKAGE = "com/amazon/corretto/crypto/provider/";
  private static final String LIBRARY = "libamazonCorrettoCryptoProvider.so";

  private NativeLibraries() {}

  static Path folder(Path home) {
    return home.resolve("lib/native");
  }

  /** Must run before {@link Jars#slim}, which removes native libraries from the jars. */
  static void unpack(Path home) throws IOException {
    Path library = Files.createDirectories(folder(home)).resolve(LIBRARY);
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(home.resolve("lib/daemon"), JAR)) {
      for (Path jar : jars) {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
          ZipEntry entry = zip.getEntry(PACKAGE + LIBRARY);
          if (entry != null) {
            Files.copy(zip.getInputStream(entry), library, StandardCopyOption.REPLACE_EXISTING);
          }
        }
      }
    }
    if (!Files.exists(library)) {
      throw new IOException("no " + JAR + " in lib/daemon contains " + LIBRARY);
    }
  }
}
