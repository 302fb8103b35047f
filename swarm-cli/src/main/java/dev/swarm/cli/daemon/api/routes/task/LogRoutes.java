package dev.swarm.cli.daemon.api.routes.task;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Timestamp;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.ClientDisconnectDetector;
import dev.swarm.cli.daemon.api.http.UnixTimestampCodec;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.json.ApiTimeFormatter;
import dev.swarm.core.api.Clock;
import dev.swarm.core.auth.Role;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.core.report.log.LogPage;
import dev.swarm.core.report.log.LogPager;
import dev.swarm.node.client.LogMessages;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogStream;
import docker.swarmkit.v1.LogSubscriptionOptions;
import docker.swarmkit.v1.LogsGrpc;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.SubscribeLogsRequest;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.TaskSpec;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Serves the logs of services, tasks and stacks. */
public final class LogRoutes {
  private static final int MULTIPLEXED_TYPE_SINCE = 42;
  private static final Duration PERMISSION_TIMEOUT = Duration.ofMillis(500);

  /** How far a node's clock may lag before a client that follows a page misses its lines. */
  private static final Duration CLOCK_LAG_MAX = Duration.ofMinutes(5);

  private final LeaderGrpcClient swarm;
  private final Clock clock;
  private final Context serving;

  public LogRoutes(LeaderGrpcClient swarm, Clock clock, Context serving) {
    this.clock = clock;
    this.swarm = swarm;
    this.serving = serving;
  }

  public void ofService(ApiExchange apiExchange) throws IOException {
    var options = options(apiExchange);
    Service service = swarm.service(apiExchange.variable("id"), false);
    stream(
        apiExchange,
        service.getSpec().getTask(),
        LogSelector.newBuilder().addServiceIds(service.getId()),
        options);
  }

  public void ofTask(ApiExchange apiExchange) throws IOException {
    var options = options(apiExchange);
    Task task = swarm.task(apiExchange.variable("id"));
    stream(apiExchange, task.getSpec(), LogSelector.newBuilder().addTaskIds(task.getId()), options);
  }

  /** Streams the logs of the stack's current services. Always multiplexed, even with a TTY. */
  public void ofStack(ApiExchange apiExchange) throws IOException {
    var options = options(apiExchange);
    stream(apiExchange, TaskSpec.getDefaultInstance(), servicesOfStack(apiExchange), options);
  }

  public void linesOfService(ApiExchange apiExchange) throws IOException {
    LogLinesRequest request = LogLinesRequest.of(apiExchange);
    String id = swarm.service(apiExchange.variable("id"), false).getId();
    lines(apiExchange, request, LogSelector.newBuilder().addServiceIds(id).build());
  }

  public void linesOfTask(ApiExchange apiExchange) throws IOException {
    LogLinesRequest request = LogLinesRequest.of(apiExchange);
    String id = swarm.task(apiExchange.variable("id")).getId();
    lines(apiExchange, request, LogSelector.newBuilder().addTaskIds(id).build());
  }

  public void linesOfStack(ApiExchange apiExchange) throws IOException {
    lines(apiExchange, LogLinesRequest.of(apiExchange), servicesOfStack(apiExchange).build());
  }

  private LogSelector.Builder servicesOfStack(ApiExchange apiExchange) {
    String stack = apiExchange.variable("name");
    if (stack.isBlank()) {
      throw ApiErrorException.missingName("stack");
    }
    Optional<String> ids = apiExchange.parameter("services");
    var request = ListServicesRequest.newBuilder();
    request.getFiltersBuilder().putLabels(StackNamespace.LABEL, stack);
    LogSelector.Builder selector = LogSelector.newBuilder();
    for (Service service : swarm.control().listServices(request.build()).getServicesList()) {
      if (ids.isEmpty() || List.of(ids.get().split(",", -1)).contains(service.getId())) {
        selector.addServiceIds(service.getId());
      }
    }
    if (selector.getServiceIdsCount() == 0) {
      throw ApiErrorException.notFound("nothing found in stack: " + stack);
    }
    return selector;
  }

  private void lines(ApiExchange apiExchange, LogLinesRequest request, LogSelector selector)
      throws IOException {
    if (request.options().getFollow()) {
      SubscribeLogsRequest.Builder followed =
          SubscribeLogsRequest.newBuilder().setSelector(selector).setOptions(request.options());
      followed.getOptionsBuilder().setSearch(request.view().searchOnNodes());
      copy(apiExchange, followed.build(), new JsonLogEncoder(request.view()), "application/jsonl");
      return;
    }
    Instant now = clock.now();
    LogPage page = readPage(apiExchange, request, selector, now);
    ObjectNode reply =
        JsonLogEncoder.json(page.lines(), page.missing())
            .put("HasEarlier", page.hasEarlier())
            .put(
                "FollowSince", ApiTimeFormatter.rfc3339Padded(timestamp(now.minus(CLOCK_LAG_MAX))));
    apiExchange.reply(200, reply);
  }

  private LogPage readPage(
      ApiExchange apiExchange, LogLinesRequest request, LogSelector selector, Instant now) {
    Context.CancellableContext call = serving.withCancellation();
    ClientDisconnectDetector watch =
        new ClientDisconnectDetector(apiExchange.request(), () -> call.cancel(null));
    watch.start();
    try (call) {
      Deadline deadline = Deadline.after(LogPager.TIME_LIMIT.toSeconds(), TimeUnit.SECONDS);
      LogPager.Source source = new LeaderLogSource(swarm, selector, call, deadline);
      return new LogPager(source, request.options(), request.view(), request.before()).read(now);
    } finally {
      watch.stop();
    }
  }

  private void stream(
      ApiExchange apiExchange,
      TaskSpec spec,
      LogSelector.Builder selector,
      LogSubscriptionOptions options)
      throws IOException {
    if (spec.hasAttachment()) {
      throw ApiErrorException.badRequest("logs only supported on container tasks");
    }
    boolean multiplexed = options.getAccessLog() || !spec.getContainer().getTty();
    SubscribeLogsRequest request =
        SubscribeLogsRequest.newBuilder().setSelector(selector).setOptions(options).build();
    ServiceLogEncoder.Style style =
        new ServiceLogEncoder.Style(
            multiplexed, apiExchange.flag("timestamps"), apiExchange.flag("details"));
    String type =
        multiplexed && apiExchange.apiMinor() >= MULTIPLEXED_TYPE_SINCE
            ? "application/vnd.docker.multiplexed-stream"
            : "application/vnd.docker.raw-stream";
    copy(apiExchange, request, new ServiceLogEncoder(style), type);
  }

  private void copy(
      ApiExchange apiExchange, SubscribeLogsRequest request, LogEncoder encoder, String type)
      throws IOException {
    if (apiExchange.caller().role() != Role.ADMIN) {
      requirePermission(request);
    }
    try (var batches = LogMessages.open(swarm.channels(), request)) {
      new ServiceLogStreamer(batches, request.getOptions().getFollow(), serving)
          .copy(apiExchange.request(), encoder, apiExchange.stream(type));
    }
  }

  /** The response begins before the leader's first message, so a denial must be known earlier. */
  private void requirePermission(SubscribeLogsRequest request) {
    SubscribeLogsRequest.Builder noLines = request.toBuilder();
    noLines.getOptionsBuilder().setFollow(false).setTail(tail("0")).clearUntil();
    try {
      swarm
          .stub(LogsGrpc::newBlockingStub)
          .withDeadlineAfter(PERMISSION_TIMEOUT)
          .subscribeLogs(noLines.build())
          .forEachRemaining(_ -> {});
    } catch (StatusRuntimeException e) {
      // The leader checks the stream too, which reports any other error.
      if (e.getStatus().getCode() == Status.Code.PERMISSION_DENIED) {
        throw e;
      }
    }
  }

  private static LogSubscriptionOptions options(ApiExchange apiExchange) {
    var options = LogSubscriptionOptions.newBuilder().setFollow(apiExchange.flag("follow"));
    if (apiExchange.flag("stdout")) {
      options.addStreams(LogStream.LOG_STREAM_STDOUT);
    }
    if (apiExchange.flag("stderr")) {
      options.addStreams(LogStream.LOG_STREAM_STDERR);
    }
    if (options.getStreamsCount() == 0) {
      throw ApiErrorException.badRequest("must specify at least one of 'stdout' or 'stderr'");
    }
    options.setAccessLog(apiExchange.flag("access"));
    options.setKept(apiExchange.flag("kept"));
    if (options.getKept()) { // Docker ignores the parameter
      apiExchange
          .parameter("until")
          .ifPresent(
              until -> options.setUntil(timestamp(UnixTimestampCodec.parse("until", until))));
    }
    options.setTail(tail(apiExchange.parameter("tail").orElse("all")));
    apiExchange
        .parameter("since")
        .ifPresent(since -> options.setSince(timestamp(UnixTimestampCodec.parse("since", since))));
    return options.build();
  }

  /** Converts {@code tail} to SwarmKit's encoding: 0 for all lines, and -n-1 for the last n. */
  private static long tail(String lines) {
    if (lines.equals("all")) {
      return 0;
    }
    try {
      int count = Integer.parseInt(lines);
      if (count >= 0) {
        return -count - 1L;
      }
    } catch (NumberFormatException e) {
      // Reported by the exception below.
    }
    throw ApiErrorException.badRequest(
        "tail value must be a positive integer or \"all\", got '" + lines + "'");
  }

  private static Timestamp timestamp(Instant time) {
    return Timestamp.newBuilder()
        .setSeconds(time.getEpochSecond())
        .setNanos(time.getNano())
        .build();
  }
}
