package dev.swarm.manager.operation.image;

import com.google.protobuf.Message;
import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.node.NodeQueries;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.ImagePrunePolicy;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.core.model.wire.Bounds;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.model.wire.ImageRequests;
import dev.swarm.core.operation.image.NeededImages;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.dispatcher.AgentRequestException;
import dev.swarm.manager.dispatcher.AgentRequests;
import dev.swarm.v1.ImageReport;
import dev.swarm.v1.ListImagesRequest;
import dev.swarm.v1.NodeImage;
import dev.swarm.v1.NodeImages;
import dev.swarm.v1.PruneImagesRequest;
import dev.swarm.v1.RemoveImageRequest;
import dev.swarm.v1.RemoveImageResponse;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Lists and removes the images of the nodes. Used on the leader. Thread-safe; calls block. */
public final class ClusterImages {
  /** Shorter than the response timeout of the CLI. */
  private static final Duration TIME_LIMIT = Duration.ofSeconds(90);

  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(20);
  private static final int CONCURRENT_NODES_MAX = 64;
  private static final int WARNING_BYTES_MAX = 700;

  private final Requests state;
  private final AgentRequests agents;
  private final Clock clock;
  private final Executor blocking;
  private volatile NeededImages needed = NeededImages.NONE;

  /** {@code blocking} must provide a thread for each task. */
  public ClusterImages(Requests state, AgentRequests agents, Clock clock, Executor blocking) {
    this.state = state;
    this.agents = agents;
    this.clock = clock;
    this.blocking = blocking;
  }

  ImageReport list(ListImagesRequest request) throws RejectedException {
    return visit(read(), request.getNode(), "list", NodeVisit::list);
  }

  ImageReport prune(PruneImagesRequest request) throws RejectedException {
    Snapshot snapshot = read();
    if (snapshot.holdsStill()) {
      throw new RejectedException(
          Refuse.precondition(
              "cannot remove images while orchestration is paused: see 'swarm health'"));
    }
    return request.getDryRun()
        ? visit(snapshot, request.getNode(), "list", NodeVisit::listUnneeded)
        : visit(snapshot, request.getNode(), "prune", node -> node.prune(false));
  }

  /** Removes the images that the swarm's policy selects. */
  ImageReport pruneByPolicy() throws RejectedException {
    return visit(state.snapshot(), "", "prune", NodeVisit::pruneByPolicy);
  }

  /** Fails unless this manager knows the latest state. */
  private Snapshot read() {
    return state.read().toCompletableFuture().join();
  }

  private ImagePrunePolicy policy() {
    return state.snapshot().cluster().map(Cluster::imagePrunePolicy).orElse(ImagePrunePolicy.OFF);
  }

  private NeededImages neededNow() {
    NeededImages now = needed.in(read());
    needed = now;
    return now;
  }

  private ImageReport visit(
      Snapshot snapshot, String selected, String verb, Consumer<NodeVisit> work)
      throws RejectedException {
    Optional<NodeId> only =
        selected.isEmpty()
            ? Optional.empty()
            : Optional.of(NodeQueries.resolve(snapshot, selected));
    long deadline = clock.nanoTime() + TIME_LIMIT.toNanos();
    List<NodeVisit> visits =
        snapshot.nodes().stream()
            .filter(node -> only.map(node.id()::equals).orElse(true))
            .sorted(Comparator.comparing(Node::name).thenComparing(Node::id))
            .map(node -> new NodeVisit(node, deadline))
            .toList();
    Semaphore permits = new Semaphore(CONCURRENT_NODES_MAX);
    for (NodeVisit visit : visits) {
      permits.acquireUninterruptibly();
      blocking.execute(() -> {
        try {
          work.accept(visit);
        } catch (RuntimeException e) {
          visit.warn("cannot " + verb + " the images", explain(e));
        } finally {
          permits.release();
        }
      });
    }
    permits.acquireUninterruptibly(CONCURRENT_NODES_MAX);
    ImageReport.Builder report = ImageReport.newBuilder();
    visits.forEach(visit -> report.mergeFrom(visit.report.build()));
    return report.build();
  }

  private static String explain(RuntimeException failure) {
    String why = Reason.of(failure);
    if (!(failure.getCause() instanceof AgentRequestException known)) {
      return why;
    }
    return switch (known.kind()) {
      case DOCKER_ENGINE -> why + ", so use 'docker image' on the node";
      case OLDER_VERSION -> why + "; upgrade it";
      case TIMEOUT -> why + "; try again";
      case NOT_CONNECTED, FAILED -> why;
    };
  }

  /** The work on one node, and its part of the report. */
  private final class NodeVisit {
    private final Node node;
    private final long deadline;
    private final ImageReport.Builder report = ImageReport.newBuilder();

    NodeVisit(Node node, long deadline) {
      this.node = node;
      this.deadline = deadline;
    }

    void list() {
      List<NodeImage> images = fetch().getImagesList();
      neededNow().judge(node, images).stream()
          .sorted(Comparator.comparing(image -> image.getNamesList().toString()))
          .forEach(report::addImages);
    }

    void listUnneeded() {
      List<NodeImage> images = fetch().getImagesList();
      report.addAllImages(neededNow().unneeded(node, images));
    }

    /** Skips a node that is absent, which health reports, or that cannot list its images. */
    void pruneByPolicy() {
      try {
        prune(true);
      } catch (RuntimeException e) {
        if (!(e.getCause() instanceof AgentRequestException known)
            || known.kind() == AgentRequestException.Kind.TIMEOUT
            || known.kind() == AgentRequestException.Kind.FAILED) {
          throw e;
        }
      }
    }

    /** Removes the images that nothing needs, or only those of them that the policy selects. */
    void prune(boolean byPolicy) {
      NodeImages listed = fetch();
      int percent = listed.getDiskUsedPercent();
      if (byPolicy && !policy().removes(ChronoUnit.FOREVER.getDuration(), percent, percent)) {
        return; // spares an idle swarm the read
      }
      for (NodeImage image : neededNow().unneeded(node, listed.getImagesList())) {
        Duration unused =
            Duration.ofSeconds(listed.getNow().getSeconds() - image.getLastUsedAt().getSeconds());
        if (byPolicy && !policy().removes(unused, listed.getDiskUsedPercent(), percent)) {
          return; // the other images were used more recently
        }
        // Removals are slow, and a deploy may have begun since the list was judged.
        if (neededNow().unneeded(node, List.of(image)).isEmpty()) {
          continue;
        }
        RemoveImageRequest request = RemoveImageRequest.newBuilder().setId(image.getId()).build();
        RemoveImageResponse answer = ask(ImageRequests.REMOVE, request, TIME_LIMIT);
        // Sizes do not tell how much a removal frees, because images share layers.
        percent = answer.getDiskUsedPercent();
        if (answer.getRemoved()) {
          report.addImages(image);
        } else if (!answer.getError().isEmpty()) {
          warn("cannot remove image " + image.getId(), answer.getError());
        }
      }
    }

    private NodeImages fetch() {
      NodeImages listed =
          ask(ImageRequests.LIST, ListImagesRequest.getDefaultInstance(), LIST_TIMEOUT);
      // The answer's size is limited already, so this only finds invalid timestamps and huge lists.
      Optional<String> problem = Bounds.OF_PEOPLE.problem(listed);
      if (problem.isPresent()) {
        throw new IllegalStateException("the node sent a malformed answer: " + problem.get());
      }
      if (listed.getOmitted() > 0) {
        warn(
            "skipped " + listed.getOmitted() + " images",
            "they exceed the size of a report; prune repeatedly");
      }
      return listed;
    }

    private <Q extends Message, R extends Message> R ask(
        AgentMethod<Q, R> method, Q request, Duration timeout) {
      long left = Math.min(timeout.toNanos(), deadline - clock.nanoTime());
      if (left <= 0) {
        throw new IllegalStateException(
            "the time limit of " + TIME_LIMIT.toSeconds() + " s has passed; try again");
      }
      return agents
          .ask(node.id(), method, request, Duration.ofNanos(left))
          .toCompletableFuture()
          .join();
    }

    void warn(String what, String why) {
      String text = "%s of node %s: %s".formatted(what, node.name(), why);
      report.addWarnings(Excerpt.of(Printable.of(text), WARNING_BYTES_MAX));
    }
  }
}
