import dev.swarm.node.SwarmNode;
import dev.swarm.worker.runtime.DockerRuntime;
import dev.swarm.worker.volume.files.Inodes;
import dev.swarm.worker.volume.files.TreeSize;
import java.io.IOException;
import java.nio.file.Path;

/** Uses each feature that calls the C library, and prints the outcome. */
public class NativeFeatures {
  public static void main(String[] args) {
    Path directory = Path.of(args[0]);
    System.out.println("inodes known: " + !Inodes.of("/dev/shm").equals(Inodes.UNKNOWN));
    try {
      System.out.println("files: " + TreeSize.of(directory).files());
    } catch (IOException e) {
      System.out.println(e.getMessage());
    }
    if (Runtime.version().feature() >= 25) {
      return; // overlay networks would change this machine
    }
    var docker = DockerRuntime.withoutEngine().overlayNetworks(directory.resolve("plugins"));
    try {
      SwarmNode.builder(directory.resolve("node")).docker(docker.build()).start().close();
    } catch (IOException e) {
      System.out.println(e.getMessage());
    }
  }
}
