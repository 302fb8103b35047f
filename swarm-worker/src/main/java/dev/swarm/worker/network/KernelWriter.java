package dev.swarm.worker.network;

import dev.swarm.core.network.kernel.Batch;
import dev.swarm.core.network.kernel.Batches;
import dev.swarm.core.network.kernel.KernelState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/** Applies batches of network configuration commands to the kernel. */
public final class KernelWriter {
  private final KernelPrograms programs;
  private final ConntrackCleanup conntrack;

  public KernelWriter(KernelPrograms programs, Duration conntrackWait) {
    this.programs = programs;
    this.conntrack = new ConntrackCleanup(programs, conntrackWait);
  }

  /**
   * Runs all command batches, then throws the first failure. Conntrack deletions run last; their
   * failures are only logged.
   */
  public void apply(List<Batch> batches) throws KernelException {
    try (NetlinkWriter netlink = new NetlinkWriter()) {
      apply(batches, netlink);
    }
  }

  private void apply(List<Batch> batches, NetlinkWriter netlink) throws KernelException {
    List<CompletableFuture<String>> errors = new ArrayList<>();
    boolean together = false;
    List<Batch> cleanups = new ArrayList<>();
    for (Batch batch : batches) {
      if (batch.tool() == Batch.Tool.CONNTRACK) {
        cleanups.add(batch);
        continue;
      }
      together &= batch.rowsOnly();
      if (!together) {
        errors.forEach(CompletableFuture::join);
      }
      together = batch.rowsOnly();
      int done = programs.runsLocally() ? applyInProcess(batch, netlink) : 0;
      for (Batch rest :
          done == 0
              ? List.of(batch)
              : Batches.of(batch.commands().subList(done, batch.commands().size()))) {
        errors.add(programs.runAsync(() -> runBatch(rest)));
      }
    }
    errors.forEach(CompletableFuture::join);
    conntrack.delete(cleanups);
    for (CompletableFuture<String> error : errors) {
      if (!error.join().isEmpty()) {
        throw new KernelException(error.join());
      }
    }
  }

  /** Returns how many of the batch's commands needed no other program. */
  private static int applyInProcess(Batch batch, NetlinkWriter netlink) {
    if (batch.tool() == Batch.Tool.SYSCTL) {
      return Sysctls.write(batch.namespace(), batch.commands()) ? batch.commands().size() : 0;
    }
    return netlink.apply(batch.commands());
  }

  /** Returns the batch's error message, or an empty string. */
  private String runBatch(Batch batch) {
    try {
      ProcessResult processResult = programs.run(command(batch), batch.text());
      return processResult.succeeded()
          ? ""
          : batch.tool().name().toLowerCase(Locale.ROOT)
              + (batch.namespace().isEmpty() ? "" : " in " + batch.namespace())
              + " "
              + processResult.failure();
    } catch (KernelException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private static List<String> command(Batch batch) {
    boolean host = batch.namespace().equals(KernelState.HOST);
    return switch (batch.tool()) {
      case IP ->
          host
              ? List.of("ip", "-force", "-batch", "-")
              : List.of("ip", "-n", batch.namespace(), "-force", "-batch", "-");
      case BRIDGE ->
          host
              ? List.of("bridge", "-force", "-batch", "-")
              : List.of("bridge", "-n", batch.namespace(), "-force", "-batch", "-");
      case SYSCTL -> NamespaceCommandBuilder.of(batch.namespace(), "sysctl", "-q", "-p", "-");
      case NFT -> NamespaceCommandBuilder.of(batch.namespace(), "nft", "-f", "-");
      case CONNTRACK ->
          throw new IllegalArgumentException(
              "internal error: conntrack commands must be run by ConntrackCleanup, not by"
                  + " KernelWriter");
    };
  }
}
