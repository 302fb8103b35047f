package dev.swarm.cli.e2e.availability;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One fault in one cluster. The worker runs a job, a replica that needs 30 s to start, and a
 * replica that starts immediately.
 */
final class Trial {
  private static final String SERVER = "httpd -f -h /www";

  /** Docker marks a node Down up to about 17 s after its last heartbeat. */
  private static final Duration OBSERVATION_MIN = Duration.ofSeconds(25);

  /** Swarm replaces a lost node's job task after 30 s. Docker may never do so. */
  private static final Duration JOB_WAIT = Duration.ofSeconds(50);

  private static final Duration OBSERVATION_MAX = Duration.ofSeconds(90);
  private static final Duration STABLE = Duration.ofSeconds(8);

  private final TwoNodeCluster cluster;
  private final Fault fault;
  private final Probe slow;
  private final Probe fast;
  private final String job;
  private final List<String> originals = new ArrayList<>();

  /**
   * The cost of a fault.
   *
   * @param killed how many of the original tasks of the job and the slow replica no longer run
   * @param fastMovedAfter when the fast replica started on the manager, if it ended up there
   * @param recovered false if the observation timed out, so that the outages are lower bounds
   */
  record Result(
      Duration slowOutage,
      long killed,
      int jobStarts,
      Duration fastOutage,
      boolean fastKilled,
      Optional<Duration> fastMovedAfter,
      boolean recovered) {}

  Trial(TwoNodeCluster cluster, Fault fault) {
    this.cluster = cluster;
    this.fault = fault;
    slow = new Probe(cluster, "slow" + fault.ordinal());
    fast = new Probe(cluster, "fast" + fault.ordinal());
    job = "job" + fault.ordinal();
  }

  /** Starts the tasks on the worker. To save time, only later slow replicas take their 30 s. */
  void deploy() {
    Host manager = cluster.manager();
    Path flags = manager.lab().directory().resolve(slow.service());
    manager.run("mkdir", flags.toString()).ok();
    Concurrently.run(slow::start, fast::start);
    cluster.run("node update --availability pause manager");
    cluster.create(
        slow.service(),
        "[ -e /flags/slow ] && sleep 30; " + SERVER,
        "--mount=type=bind,readonly,target=/flags,source=" + flags,
        "--health-cmd=wget -qO- http://127.0.0.1/",
        "--health-interval=1s",
        "--health-retries=60");
    cluster.create(fast.service(), SERVER);
    cluster.create(job, "sleep 100000", "--mode=replicated-job");
    Poller.await(
        "the services answer",
        OBSERVATION_MAX,
        () -> {
          Poller.pause(Duration.ofSeconds(1));
          return answeredThroughoutLast(Duration.ofSeconds(2))
              && !onWorker(job, "running").isEmpty();
        });
    Stream.of(job, slow.service(), fast.service())
        .forEach(name -> originals.addAll(onWorker(name, "running")));
    assertEquals(3, originals.size());
    manager.run("touch", flags.resolve("slow").toString()).ok();
    cluster.run("node update --availability active manager");
  }

  Result measure() {
    Set<String> jobStarts = new HashSet<>(onWorker(job, "running"));
    Instant start = Instant.now();
    fault.inject(cluster);
    Instant end;
    boolean recovered;
    do {
      jobStarts.addAll(jobContainers("running", "exited"));
      Poller.pause(Duration.ofSeconds(1));
      end = Instant.now();
      Duration wait = jobContainers("running").size() == 1 ? OBSERVATION_MIN : JOB_WAIT;
      recovered = end.isAfter(start.plus(wait)) && answeredThroughoutLast(STABLE);
    } while (!recovered && end.isBefore(start.plus(OBSERVATION_MAX)));
    jobStarts.addAll(jobContainers("running", "exited"));
    cluster.run("service ps --no-trunc", job, slow.service(), fast.service()); // for the log
    return new Result(
        slow.unanswered(start, end),
        Stream.of(job, slow.service()).filter(this::lostItsOriginal).count(),
        jobStarts.size(),
        fast.unanswered(start, end),
        lostItsOriginal(fast.service()),
        startOnManager(fast.service()).map(moved -> Duration.between(start, moved)),
        recovered);
  }

  void remove() {
    cluster.run("service rm", job, slow.service(), fast.service(), slow.name(), fast.name());
  }

  private boolean answeredThroughoutLast(Duration time) {
    return slow.answeredThroughoutLast(time) && fast.answeredThroughoutLast(time);
  }

  private boolean lostItsOriginal(String service) {
    return fault == Fault.POWER_LOSS
        || onWorker(service, "running").stream().noneMatch(originals::contains);
  }

  private List<String> jobContainers(String... states) {
    List<String> all = new ArrayList<>(TwoNodeCluster.containers(cluster.manager(), job, states));
    if (fault != Fault.POWER_LOSS) {
      all.addAll(onWorker(job, states));
    }
    return all;
  }

  private List<String> onWorker(String service, String... states) {
    return TwoNodeCluster.containers(cluster.worker(), service, states);
  }

  /** A container's own start time precedes the setup of its network, so this uses the task's. */
  private Optional<Instant> startOnManager(String service) {
    return cluster
        .run("service ps -q -f node=manager -f desired-state=running", service)
        .lines()
        .map(task ->
            cluster.run(
                "inspect --type=task -f", "{{.Status.State}} {{json .Status.Timestamp}}", task))
        .filter(status -> status.startsWith("running "))
        .map(status -> Instant.parse(status.split("\"", -1)[1]))
        .findFirst();
  }
}
