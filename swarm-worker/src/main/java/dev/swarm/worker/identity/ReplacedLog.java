package dev.swarm.worker.identity;

import dev.swarm.host.DurableFiles;
import dev.swarm.host.FileTrees;
import dev.swarm.host.grpc.LineageFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a Raft log that a restore or a forced new cluster has replaced, because it may hold the
 * only copy of some writes. The mark holds the manager's certificate and addresses, so that the
 * quarantined directory can replace {@code swarm/} again.
 */
record ReplacedLog(NodeDirectory directory) {
  private static final Logger LOG = LoggerFactory.getLogger(ReplacedLog.class);
  private static final String CERTIFICATES = "certificates";
  private static final String STATE = "state.json";

  /** Sets or removes the mark, while the node still has its manager certificate. */
  void mark(boolean replaced) throws IOException {
    Path mark = mark();
    if (!replaced) {
      FileTrees.delete(mark);
    } else if (Files.isDirectory(directory.manager()) && !Files.exists(mark)) {
      Path unfinished = mark.resolveSibling(mark.getFileName() + DurableFiles.UNFINISHED);
      FileTrees.delete(unfinished);
      copyIdentity(directory.root(), unfinished);
      DurableFiles.publish(unfinished, mark);
    }
  }

  /** The log moves last and in one rename, so that a crash cannot lose it. */
  void quarantineIfMarked() throws IOException {
    if (!Files.exists(mark())) {
      return;
    }
    Path target = directory.unusedQuarantine("former-manager");
    copyIdentity(mark(), target);
    Path log = target.resolve(directory.manager().getFileName());
    DurableFiles.publish(directory.manager(), log);
    FileTrees.delete(new LineageFiles(log).replaced());
    LOG.warn(
        "a restore or a forced new cluster has replaced this manager's Raft log, which is now in"
            + " {}: it holds the swarm's secrets, so delete it unless you need its last changes",
        target);
  }

  private Path mark() {
    return new LineageFiles(directory.manager()).replaced();
  }

  private static void copyIdentity(Path from, Path to) throws IOException {
    DurableFiles.createDirectory(to);
    DurableFiles.createDirectory(to.resolve(CERTIFICATES));
    DurableFiles.replace(to.resolve(STATE), Files.readAllBytes(from.resolve(STATE)));
    try (Stream<Path> files = Files.list(from.resolve(CERTIFICATES))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        DurableFiles.replace(to.resolve(from.relativize(file)), Files.readAllBytes(file));
      }
    }
  }
}
