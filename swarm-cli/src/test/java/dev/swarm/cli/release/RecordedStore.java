package dev.swarm.cli.release;

import static dev.swarm.cli.release.ReleasedDataIT.LIMIT;

import dev.swarm.cli.e2e.lab.Poller;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;

/** Serves a recording's backup repository as S3, at the address in its recovery file. */
record RecordedStore(Process rclone) implements AutoCloseable {
  static final int PORT = 23789;

  /** {@code directory} has the unpacked recording. */
  static RecordedStore start(Path directory, Path log) throws IOException {
    return new RecordedStore(
        new ProcessBuilder(
                "rclone",
                "serve",
                "s3",
                directory.resolve("store").toString(),
                "--addr=127.0.0.1:" + PORT,
                "--auth-key=store-user,store-secret",
                "--config=/dev/null",
                "--cache-dir=" + directory.resolve("store-cache"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start());
  }

  void awaitListening() {
    Poller.await(
        "the store listens",
        LIMIT,
        () -> {
          new Socket("127.0.0.1", PORT).close();
          return rclone.isAlive();
        });
  }

  @Override
  public void close() {
    rclone.destroyForcibly().onExit().join();
  }
}
