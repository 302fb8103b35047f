package dev.swarm.cli.sim.outcome;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.ServiceOutcome;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.UpdateServiceResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What the user saw of one command or fault: its requests, the replies, and how it ended. */
public final class Operation {
  private static final Set<String> READS =
      Set.of(
          "idle",
          "swarm health",
          "swarm whatif",
          "swarm stack plan",
          "swarm backup",
          "disk snapshot");

  /** Commands that can replace any task without naming its service, volume or node. */
  private static final Set<String> SWARM_WIDE =
      Set.of(
          "swarm restore",
          "swarm init",
          "swarm rebalance",
          "swarm node maintain",
          "swarm secret rotate",
          "swarm config rotate");

  public enum Result {
    /** The command is still running, or its connection was lost. */
    UNKNOWN,
    REFUSED,
    /** The command returned without waiting for its effect. */
    ACCEPTED,
    SUCCEEDED,
    FAILED
  }

  private final ScriptLine line;
  private final String name;
  private final Set<String> mentioned = new HashSet<>();
  private final Duration began;
  private final List<Message> messages = new ArrayList<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private Duration submitted = RunHistory.NEVER;
  private Optional<ServiceSpec> declared = Optional.empty();
  private Duration ended = RunHistory.NEVER;
  private Result result = Result.UNKNOWN;
  private String error = "";

  Operation(ScriptLine line, Duration began) {
    this.line = line;
    this.began = began;
    // These commands of Docker's client send the same requests as Swarm's.
    name = line.name().replaceFirst("^docker (?=service (create|rm)|node )", "swarm ");
    mentioned.addAll(line.operands());
    mentioned.addAll(line.values("name"));
  }

  public ScriptLine line() {
    return line;
  }

  public Duration began() {
    return began;
  }

  public Duration ended() {
    return ended;
  }

  public Result result() {
    return result;
  }

  /** Returns the message of the error that ended the command; empty if there was none. */
  public String error() {
    return error;
  }

  public void setError(String message) {
    error = message;
  }

  public boolean hasEnded() {
    return !ended.equals(RunHistory.NEVER);
  }

  public boolean is(String... names) {
    return Arrays.asList(names).contains(name);
  }

  /** Records a request or a reply. */
  public void exchanged(Message message) {
    messages.add(message);
    noteWarnings(message);
  }

  /** Records the spec that a Java program passes to the client. */
  public void declared(ServiceSpec spec) {
    declared = Optional.of(spec);
  }

  /** Records when a declaration's writes ended, and its wait began. */
  public void submittedAt(Duration at) {
    submitted = at;
  }

  Duration submitted() {
    return submitted;
  }

  public void warned(String warning) {
    warnings.add(warning);
  }

  public void end(Result outcome, Duration at) {
    result = outcome;
    ended = at;
  }

  public <M extends Message> Stream<M> messages(Class<M> type) {
    return messages.stream().filter(type::isInstance).map(type::cast);
  }

  /** Returns the service specs that the user submitted, or was told that a rollback restores. */
  List<ServiceSpec> specs() {
    if (declared.isPresent()) {
      return List.of(declared.get());
    }
    return messages.stream()
        .flatMap(message ->
            switch (message) {
              case CreateServiceRequest create -> Stream.of(create.getSpec());
              case UpdateServiceRequest update when update.hasSpec() -> Stream.of(update.getSpec());
              case UpdateServiceResponse reply when is("swarm service rollback") ->
                  Stream.of(reply.getService().getSpec());
              case DeployRequest deploy when !is("swarm stack plan") ->
                  deploy.getSpec().getServicesList().stream().map(StackService::getSpec);
              case RollBackStackResponse reply ->
                  reply.getServicesList().stream()
                      .filter(one ->
                          one.getAction() == ServiceOutcome.Action.UPDATED
                              || one.getAction() == ServiceOutcome.Action.CREATED)
                      .map(one -> one.getService().getSpec());
              default -> Stream.<ServiceSpec>empty();
            })
        .toList();
  }

  public Stream<String> warnings() {
    return warnings.stream();
  }

  /** Records the warnings of a reply, which the command prints. */
  public void noteWarnings(Message message) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.getName().equals("warnings")) {
        ((List<?>) message.getField(field)).forEach(warning -> warnings.add(warning.toString()));
      } else if (field.getName().equals("deployment")
          && message.getField(field) instanceof Message nested) {
        noteWarnings(nested);
      }
    }
  }

  /** Whether this is a fault, or a command that may have changed the cluster. */
  public boolean mayHaveEffect() {
    return result != Result.REFUSED && !READS.contains(name);
  }

  /** Whether this is a deploy that the managers may still run after its client has left. */
  boolean mayContinue() {
    return is("client repeat-deploy") || (is("swarm stack deploy") && result == Result.UNKNOWN);
  }

  /** Whether the command can bring back a spec that an earlier command submitted. */
  boolean mayRestore() {
    return is("swarm restore", "swarm init", "swarm service rollback", "swarm stack rollback")
        || line.has("rollback")
        || messages(DeployRequest.class).anyMatch(DeployRequest::getRollbackOnFailure);
  }

  public boolean mentions(String object) {
    return mentioned.contains(object);
  }

  /** Whether the command is about this service, its stack or the whole swarm. */
  public boolean concerns(String service) {
    return mentions(service) || mentions(service.split("_")[0]) || SWARM_WIDE.contains(name);
  }

  boolean concerns(Container container) {
    return concerns(container.service())
        || mentions(container.host())
        // Other volumes move with the named one.
        || (name.startsWith("swarm volume") && !container.volumes().isEmpty());
  }

  public boolean overlaps(Duration from, Duration until) {
    return began.compareTo(until) <= 0 && ended.compareTo(from) >= 0;
  }

  @Override
  public String toString() {
    return "`" + line + "`";
  }
}
