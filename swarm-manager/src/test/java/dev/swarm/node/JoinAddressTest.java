package dev.swarm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinAddressTest {
  @Test
  void nodeThatListensOnOneAddressAdvertisesIt(@TempDir Path directory) throws IOException {
    String address = FreePorts.address();
    try (var manager = SwarmNode.builder(directory.resolve("a")).listen(address).start();
        var worker = SwarmNode.builder(directory.resolve("b")).listen("127.0.1.2:2377").start()) {
      manager.init(address);
      worker.join(manager.client().joinTokens().worker(), address);
      assertEquals("127.0.1.2", worker.status().nodeAddr());
    }
  }
}
