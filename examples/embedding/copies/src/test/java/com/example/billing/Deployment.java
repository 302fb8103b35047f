package com.example.billing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.example.billing.Copy.Disk;
import com.example.billing.Copy.Signal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Runs three peers and a fourth copy as a container platform does: by signals and probes only. */
final class Deployment implements AutoCloseable {
  private static final int COPIES = 4;
  private static final int PEERS = 3;
  private static final int PORTS_PER_COPY = 3;

  private final List<Copy> copies = new ArrayList<>();

  Deployment(Path directory, String databaseUrl) {
    int firstPort = freePorts(COPIES * PORTS_PER_COPY);
    String peers =
        IntStream.range(0, PEERS)
            .mapToObj(i -> "127.0.0.1:" + (firstPort + i * PORTS_PER_COPY + 1))
            .collect(Collectors.joining(","));
    String secret = UUID.randomUUID().toString();
    var settings = Map.of("PEERS", peers, "BOOTSTRAP_SECRET", secret, "DATABASE_URL", databaseUrl);
    for (int i = 0; i < COPIES; i++) {
      copies.add(new Copy("copy" + (i + 1), firstPort + i * PORTS_PER_COPY, directory, settings));
    }
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  List<Copy> copies() {
    return List.copyOf(copies);
  }

  List<Copy> peers() {
    return copies().subList(0, PEERS);
  }

  Build[] builds() {
    return copies.stream().map(Copy::build).distinct().toArray(Build[]::new);
  }

  /** Returns when the JVMs have started, which is before the copies are ready. */
  void start(List<Copy> group, Build build, Disk disk) throws Exception {
    for (Copy copy : group) {
      copy.start(build, disk);
    }
    for (Copy copy : group) {
      Await.until(() -> assertNotEquals(0, copy.probe("/ready").status(), copy.hostname()));
    }
  }

  void replaceTogether(List<Copy> group, Build build, Signal stop, Disk disk) throws Exception {
    for (Copy copy : group) {
      copy.signal(stop);
    }
    for (Copy copy : group) {
      copy.awaitExit();
    }
    start(group, build, disk);
  }

  /** Stops each copy as soon as the previous one is ready. */
  void replaceInTurn(List<Copy> group, Build build, Signal stop, Disk disk) throws Exception {
    for (Copy copy : group) {
      replaceTogether(List.of(copy), build, stop, disk);
      if (copy != group.getLast()) {
        Await.until(() -> assertEquals(200, copy.probe("/ready").status(), copy.hostname()));
      }
    }
  }

  @Override
  public void close() {
    copies.forEach(Copy::destroy);
  }

  /** Returns the first of consecutive free ports, below those that the kernel assigns. */
  private static int freePorts(int count) {
    return new Random()
        .ints(100, 26_000, 29_000)
        .filter(first -> IntStream.range(first, first + count).allMatch(Deployment::isFree))
        .findFirst()
        .orElseThrow();
  }

  private static boolean isFree(int port) {
    try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException inUse) {
      return false;
    }
  }
}
