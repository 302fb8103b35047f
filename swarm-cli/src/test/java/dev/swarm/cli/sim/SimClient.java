package dev.swarm.cli.sim;

import com.google.protobuf.Message;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.spec.ObjectIdResolver;
import dev.swarm.cli.sim.outcome.Operation;
import dev.swarm.cli.sim.outcome.Operation.Result;
import dev.swarm.cli.sim.outcome.ScriptLine;
import dev.swarm.compose.ComposeError;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.DeploysGrpc;
import dev.swarm.v1.KeepData;
import dev.swarm.v1.Progress;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.ListServicesResponse;
import docker.swarmkit.v1.Service;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The client of one command. It calls the leader, and records the requests and replies. */
record SimClient(Simulation simulation, Operation operation) implements ObjectIdResolver {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  ScriptLine line() {
    return operation.line();
  }

  /** Runs the command, and ends its operation with the result. */
  void run() {
    CompletableFuture.completedStage(line())
        .thenCompose(this::dispatch)
        .whenComplete((result, error) -> {
          Result outcome = error == null ? result : failure(error);
          simulation.note(
              operation + ": " + outcome + (error == null ? "" : ", " + error.getMessage()));
          if (error != null) {
            operation.setError(String.valueOf(error.getMessage()));
          }
          operation.end(outcome, simulation.elapsed());
        });
  }

  private CompletionStage<Result> dispatch(ScriptLine line) {
    if (line.isFault()) {
      return sleep(simulation.faults().inject(line)).thenApply(_ -> Result.ACCEPTED);
    }
    if (ProxyCommands.handles(line)) {
      return new ProxyCommands(this).run();
    }
    if (BackupCommands.handles(line)) {
      return new BackupCommands(this).run();
    }
    String[] words = line.name().split(" ");
    return switch (words[Math.min(1, words.length - 1)]) {
      case "service", "task", "rebalance" -> new ServiceCommands(this).run();
      case "stack", "compose", "repeat-deploy", "record-checkout", "abandon-upload" ->
          new StackCommands(this).run();
      case "alert" -> new AlertCommands(this).run();
      case "declare" -> new ApplicationCommands(this).run();
      case "node" -> new NodeCommands(this).run();
      case "image" -> new ImageCommands(this).run();
      case "volume" -> {
        var cluster = new ClusterVolumeCommands(this);
        yield cluster.handles() ? cluster.run() : new VolumeCommands(this).run();
      }
      case "secret", "config", "network" -> new ObjectCommands(this).run();
      default -> new ClusterCommands(this).run();
    };
  }

  private Result failure(Throwable completion) {
    Throwable error = Objects.requireNonNull(completion.getCause());
    if (error instanceof UsageError || error instanceof ComposeError || isRefusal(error)) {
      return simulation.acknowledged().hasChanged(operation) ? Result.FAILED : Result.REFUSED;
    }
    Status status = Status.fromThrowable(error);
    if (!isTransient(status)
        && !(status.getCode() == Status.Code.INTERNAL && simulation.injectsExceptions())) {
      simulation.reportException(error);
    }
    return Result.UNKNOWN;
  }

  static boolean isTransient(Status status) {
    return status.getCode() == Status.Code.UNAVAILABLE
        || status.getCause() instanceof IOException
        || status.getCause() instanceof ReplicatedLog.NotLeaderException;
  }

  static boolean isRefusal(Throwable error) {
    return switch (Status.fromThrowable(error).getCode()) {
      case INVALID_ARGUMENT,
          NOT_FOUND,
          ALREADY_EXISTS,
          ABORTED,
          FAILED_PRECONDITION,
          DATA_LOSS,
          UNIMPLEMENTED ->
          true;
      default -> false;
    };
  }

  static RuntimeException refusal(String why) {
    return Status.FAILED_PRECONDITION.withDescription(why).asRuntimeException();
  }

  IllegalArgumentException unknownCommand() {
    return new IllegalArgumentException("unknown command: " + line());
  }

  SimManager.Process leader() {
    return simulation.leader().orElseThrow(Status.UNAVAILABLE::asRuntimeException);
  }

  <Q extends Message, R extends Message> CompletionStage<R> call(
      MethodDescriptor<Q, R> method, Q request) {
    SimPreviews previews = new SimPreviews(this);
    return previews
        .operation(method, request)
        .map(asked -> previews.record(asked).thenCompose(_ -> exchange(method, request)))
        .orElseGet(() -> exchange(method, request));
  }

  private <Q extends Message, R extends Message> CompletionStage<R> exchange(
      MethodDescriptor<Q, R> method, Q request) {
    operation.exchanged(request);
    return new ConfirmingClient(this)
        .send(method, request)
        .thenApply(reply -> {
          if (!(simulation.hasBug(InjectedBug.SILENT_DRAIN) && line().name().contains(" node "))) {
            operation.exchanged(reply);
          }
          simulation.acknowledged().add(operation, method, request, reply);
          return reply;
        });
  }

  <Q, R> CompletionStage<R> send(MethodDescriptor<Q, R> method, Q request) {
    return CompletableFuture.completedStage(request)
        .thenCompose(
            _ -> leader().api().call(method, ConsentBugInjector.alter(simulation, request)));
  }

  /** Sends a request without waiting for its effect. */
  <Q extends Message, R extends Message> CompletionStage<Result> submit(
      MethodDescriptor<Q, R> method, Q request) {
    return call(method, request).thenApply(_ -> Result.ACCEPTED);
  }

  /** Polls, also during elections, until the progress is done or failed. */
  <Q, R extends Message> CompletionStage<Result> await(
      MethodDescriptor<Q, R> method, Q request, Function<R, Progress> progress) {
    return await(() ->
        send(method, request)
            .thenApply(reply -> {
              operation.noteWarnings(reply);
              return progress.apply(reply);
            }));
  }

  CompletionStage<Result> await(Supplier<CompletionStage<Progress>> progress) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    poll(progress, result);
    return result;
  }

  private void poll(
      Supplier<CompletionStage<Progress>> progress, CompletableFuture<Result> result) {
    pause()
        .thenCompose(_ -> progress.get())
        .whenComplete((now, error) -> {
          if (error != null
              ? failure(error) != Result.UNKNOWN
              : now.getState() == Progress.State.FAILED) {
            result.complete(Result.FAILED);
          } else if (error == null && now.getState() == Progress.State.DONE) {
            result.complete(Result.SUCCEEDED);
          } else if (simulation.hasSettledSince(operation.began())) {
            result.complete(Result.UNKNOWN);
          } else {
            poll(progress, result);
          }
        });
  }

  static Progress progress(boolean ended, boolean failed) {
    return Progress.newBuilder()
        .setState(
            !ended ? Progress.State.WAITING : failed ? Progress.State.FAILED : Progress.State.DONE)
        .build();
  }

  CompletionStage<Result> awaitService(ServiceProgressRequest.Builder request) {
    return await(
        DeploysGrpc.getGetServiceProgressMethod(), request.build(), ServiceProgress::getProgress);
  }

  /** Runs a step for each item in turn. The result is the last step's, unless one failed. */
  static <T> CompletionStage<Result> each(
      List<T> items, Function<T, CompletionStage<Result>> step) {
    CompletionStage<Result> all = CompletableFuture.completedStage(Result.ACCEPTED);
    for (T item : items) {
      all =
          all.thenCompose(before ->
              step.apply(item)
                  .thenApply(result ->
                      before == Result.FAILED || before == Result.UNKNOWN ? before : result));
    }
    return all;
  }

  /** Waits between two attempts. */
  CompletionStage<Boolean> pause() {
    return sleep(POLL_INTERVAL);
  }

  private CompletionStage<Boolean> sleep(Duration length) {
    CompletableFuture<Boolean> over = new CompletableFuture<>();
    simulation.time().after(length, () -> over.complete(true));
    return over;
  }

  /** Like a script's {@code swarm}, refuses to unmount data unless the line has {@code --yes}. */
  KeepData keepData() {
    return line().name().startsWith("swarm ")
            && !line().has("yes")
            && state().featureLevel() >= Mounts.SAFE_LEVEL
        ? KeepData.KEEP_DATA_MOUNTED
        : KeepData.KEEP_DATA_NONE;
  }

  /** Returns a flag's value, or zero. */
  com.google.protobuf.Duration duration(String flag) {
    return Durations.toWire(line().duration(flag).orElse(Duration.ZERO));
  }

  CompletionStage<List<Service>> services() {
    return call(ControlGrpc.getListServicesMethod(), ListServicesRequest.getDefaultInstance())
        .thenApply(ListServicesResponse::getServicesList);
  }

  /** Returns the committed state, in which commands look up IDs by name. */
  Snapshot state() {
    return simulation.invariants().newest();
  }

  String nodeId(String name) {
    return simulation.host(name).map(host -> host.nodeId().value()).orElse(name);
  }

  @Override
  public String networkId(String name) {
    return network(name).orElseThrow(() -> refusal("no network " + name)).id();
  }

  @Override
  public Map<String, String> secretIds(List<String> names) {
    return names.stream()
        .collect(
            Collectors.toMap(
                name -> name,
                name -> secret(name).orElseThrow(() -> refusal("no secret " + name)).id()));
  }

  @Override
  public Map<String, String> configIds(List<String> names) {
    return names.stream()
        .collect(
            Collectors.toMap(
                name -> name,
                name -> config(name).orElseThrow(() -> refusal("no config " + name)).id()));
  }

  Optional<Network> network(String name) {
    return state().networks().stream().filter(one -> one.name().equals(name)).findAny();
  }

  Optional<Secret> secret(String name) {
    return state().secrets().stream().filter(one -> one.name().equals(name)).findAny();
  }

  Optional<Config> config(String name) {
    return state().configs().stream().filter(one -> one.name().equals(name)).findAny();
  }
}
