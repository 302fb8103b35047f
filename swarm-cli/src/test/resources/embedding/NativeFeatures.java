import dev.swarm.worker.os.files.Inodes;
import dev.swarm.worker.os.files.TreeSize;
import java.io.IOException;
import java.nio.file.Path;

/** Uses features that call the C library, and prints the outcome. */
public class NativeFeatures {
  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args[0]);
    System.out.println("inodes known: " + !Inodes.of("/dev/shm").equals(Inodes.UNKNOWN));
    System.out.println("files: " + TreeSize.of(directory).files());
  }
}
