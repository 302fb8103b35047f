package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.service.DomainWaiter;
import dev.swarm.cli.json.DeployJsonMappings;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.operation.deploy.DeployRequests;
import dev.swarm.core.operation.deploy.DryRun;
import dev.swarm.core.operation.deploy.StackPlans;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployResponse;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackService;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Implements {@code swarm stack deploy}. */
public final class StackDeployCommand {
  private StackDeployCommand() {}

  public static Command command() {
    return Command.of(
        "stack deploy",
        "STACK",
        1,
        1,
        "Deploy a stack, or update it",
        StackDeployRequest.flags(),
        StackDeployCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    return deploy(
        context,
        StackDeployRequest.read(context, flags, operands.getFirst()),
        DataPrompt.of(context, flags),
        new DeployWatcher(context, flags),
        context::warn);
  }

  public static int deploy(
      CommandContext context,
      DeployRequest request,
      DataPrompt prompt,
      DeployWatcher watcher,
      Consumer<String> warnings)
      throws IOException {
    String stack = request.getStack();
    watcher.useNamesOf(request.getSpec());
    StackRequests requests = new StackRequests(context, stack);
    Optional<JsonNode> reply =
        prompt.sendSpec(requests.target("deploy"), target -> requests.deploy(target, request));
    if (reply.isPresent()) {
      DeployResponse response =
          DeployJsonMappings.RESPONSE.readResponse(DeployResponse.class, reply.get());
      response.getWarningsList().forEach(warnings);
      return awaitDomains(context, request, watcher, watcher.follow(response.getStatus()));
    }
    try {
      if (!DeployRequests.fits(request) && context.has(ClusterFeature.LARGE_PLANS)) {
        validate(requests, DeployRequests.forValidation(request), prompt);
      }
      Set<String> warned = new HashSet<>();
      var preview = new RemoteStackPreview(context, stack, warned);
      var cluster =
          new ChangeTrackingStackCluster(context, stack, warned, preview.services(), prompt);
      DryRun steps = DryRun.of(request, preview);
      int code = watcher.run(steps.start(Instant.EPOCH), cluster, steps::part);
      return awaitDomains(context, request, watcher, code);
    } catch (RejectedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Waits for the sites of a successful deploy, and returns its exit code. */
  private static int awaitDomains(
      CommandContext context, DeployRequest request, DeployWatcher watcher, int code)
      throws IOException {
    if (code == 0 && watcher.hasWaited()) {
      DomainWaiter.awaitRoutes(
          context,
          request.getSpec().getServicesList().stream().map(StackService::getSpec).toList(),
          watcher.isQuiet());
    }
    return code;
  }

  /**
   * Has the managers plan a stack that the client will deploy. The client's own dry run misses what
   * only the managers know, such as a network without free addresses.
   */
  private static void validate(StackRequests requests, DeployRequest request, DataPrompt prompt)
      throws IOException, RejectedException {
    Optional<StackPlan> plan =
        prompt.sendSpec(requests.target("plan"), target -> requests.plan(target, request));
    Optional<Rejection> refusal = plan.flatMap(StackPlans::refusal);
    if (refusal.isPresent()) {
      throw new RejectedException(refusal.get());
    }
  }
}
