package dev.swarm.worker.network;

import dev.swarm.host.Timeouts;
import dev.swarm.host.exec.Programs;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Runs networking commands such as {@code ip} and {@code nft}, with a timeout and output limits. It
 * uses no shell, and a fixed minimal environment.
 */
public final class KernelPrograms {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final int OUT_BYTES_MAX = 64 << 20;
  private static final int MESSAGE_BYTES_MAX = 4 << 10;
  static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  private final List<String> host;
  private final Executor pipes;

  /**
   * Creates a runner.
   *
   * @param host a command prefix that enters the host's namespaces; empty if this process is
   *     already in them
   * @param pipes serves the commands' pipes; must run any number of tasks concurrently
   */
  public KernelPrograms(List<String> host, Executor pipes) {
    this.host = List.copyOf(host);
    this.pipes = pipes;
  }

  /** Whether commands run directly, without a prefix that enters the host's namespaces. */
  boolean runsLocally() {
    return host.isEmpty();
  }

  <T> CompletableFuture<T> runAsync(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, pipes);
  }

  public void nft(Path namespace, String script) throws KernelException {
    ProcessResult processResult =
        run(List.of("nsenter", "--net=" + namespace, "--", "nft", "-f", "-"), script);
    if (!processResult.succeeded()) {
      throw new KernelException("nft " + processResult.failure());
    }
  }

  ProcessResult run(List<String> command, String input) throws KernelException {
    return run(command, input, out -> keep(out, OUT_BYTES_MAX + 1));
  }

  /** Passes each line of the output to {@code line} instead of keeping it. */
  ProcessResult scan(List<String> command, Consumer<String> line) throws KernelException {
    try {
      return run(
          command,
          "",
          out -> {
            new BufferedReader(new InputStreamReader(out, StandardCharsets.UTF_8))
                .lines()
                .forEach(line);
            return new byte[0];
          });
    } catch (UncheckedIOException e) {
      throw new KernelException(command.get(0) + ": " + e.getMessage());
    }
  }

  private ProcessResult run(List<String> command, String input, Function<InputStream, byte[]> read)
      throws KernelException {
    List<String> words = new ArrayList<>(host);
    words.addAll(command);
    ProcessBuilder builder = Programs.builder(words);
    Map<String, String> environment = builder.environment();
    environment.clear();
    environment.put("PATH", PATH);
    environment.put("LC_ALL", "C");
    try {
      return run(builder.start(), command, input, read);
    } catch (KernelException e) {
      throw e;
    } catch (IOException e) {
      throw new KernelException("cannot run " + command.get(0) + ": " + e.getMessage());
    }
  }

  private ProcessResult run(
      Process process, List<String> command, String input, Function<InputStream, byte[]> read)
      throws IOException {
    // Process.onExit needs the common pool, which an embedding application can occupy.
    CompletableFuture<Integer> end =
        Timeouts.failAfter(
            new CompletableFuture<Integer>(), LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    // Killing the process on timeout also unblocks the threads that read its pipes.
    CompletableFuture<Void> watch =
        end.handle((_, late) -> {
          if (late != null) {
            process.destroyForcibly();
          }
          return null;
        });
    CompletableFuture<Void> written =
        CompletableFuture.runAsync(() -> write(process, input), pipes);
    CompletableFuture<byte[]> message =
        CompletableFuture.supplyAsync(
            () -> keep(process.getErrorStream(), MESSAGE_BYTES_MAX), pipes);
    byte[] out = read.apply(process.getInputStream());
    try {
      end.complete(process.waitFor());
      watch.join();
      written.join();
      ProcessResult processResult =
          new ProcessResult(
              end.isCompletedExceptionally() ? -1 : process.exitValue(),
              new String(out, StandardCharsets.UTF_8),
              new String(message.join(), StandardCharsets.UTF_8).strip());
      if (end.isCompletedExceptionally()) {
        throw new KernelException(
            command.get(0) + " did not finish within " + LIMIT.toSeconds() + " s");
      }
      if (out.length > OUT_BYTES_MAX) {
        throw new KernelException(
            command.get(0) + " printed more output than the swarm daemon accepts");
      }
      return processResult;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      process.destroyForcibly();
      throw new KernelException(command.get(0) + " was interrupted");
    } catch (CompletionException e) {
      process.destroyForcibly();
      throw new KernelException(command.get(0) + ": " + e.getCause());
    }
  }

  /** Ignores a broken pipe, because the exit code reports the failure. */
  private static void write(Process process, String input) {
    try (OutputStream stream = process.getOutputStream()) {
      stream.write(input.getBytes(StandardCharsets.UTF_8));
    } catch (IOException ended) {
      return;
    }
  }

  private static byte[] keep(InputStream stream, int bytesMax) {
    try (stream) {
      byte[] kept = stream.readNBytes(bytesMax);
      stream.skip(Long.MAX_VALUE);
      while (stream.read() >= 0) {
        stream.skip(Long.MAX_VALUE);
      }
      return kept;
    } catch (IOException killed) {
      return new byte[0];
    }
  }
}
