package dev.swarm.core.operation.proxy;

import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.declaration.DeclarationControl;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.RemoveServiceResponse;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.UpdateServiceResponse;
import java.util.HashSet;
import java.util.Set;

/** Handles an operator's changes to the proxy's service that the leader would undo. */
public final class ProxyServiceGuard {
  private static final String REMOVED =
      ProxyCatalog.SERVICE
          + " serves all domains, so every site is down until the leader has started it again";

  private ProxyServiceGuard() {}

  /** Decides like {@link DeclarationControl#updateService}. */
  public static Decision<UpdateServiceResponse> update(UpdateServiceRequest request) {
    Decision<UpdateServiceResponse> update = DeclarationControl.updateService(request);
    return (draft, context) -> {
      Verdict<UpdateServiceResponse> verdict = update.decide(draft, context);
      Service proxy = ProxyCatalog.service(draft).orElse(null);
      if (proxy != null
          && verdict instanceof Verdict.Accepted<?> accepted
          && accepted.changes().stream().anyMatch(change -> isUndone(change, proxy))) {
        return Verdict.reject(
            Refuse.invalid(
                "the proxy's networks, secrets and configs follow its routes, and cannot be"
                    + " changed; for its image, run 'swarm proxy update --image'"));
      }
      return verdict;
    };
  }

  /**
   * Decides like {@link DeclarationControl#removeService}. Scripts remove all services, so it only
   * warns.
   */
  public static Decision<RemoveServiceResponse> remove(RemoveServiceRequest request) {
    return (draft, context) -> {
      Verdict<RemoveServiceResponse> verdict =
          DeclarationControl.removeService(request).decide(draft, context);
      boolean isProxy =
          ProxyCatalog.service(draft)
              .filter(proxy -> proxy.id().value().equals(request.getServiceId()))
              .isPresent();
      if (isProxy && verdict instanceof Verdict.Accepted<RemoveServiceResponse> accepted) {
        return Verdict.accept(
            accepted.changes(),
            accepted.reply().andThen(reply -> reply.toBuilder().addWarnings(REMOVED).build()));
      }
      return verdict;
    };
  }

  private static boolean isUndone(Change change, Service proxy) {
    return change instanceof Change.PutService put
        && put.service().id().equals(proxy.id())
        && !generated(put.service()).equals(generated(proxy));
  }

  /** Clients may reorder the lists, and pin the image to a digest. */
  private static Set<String> generated(Service proxy) {
    TaskSpec task = proxy.spec().getTask();
    Set<String> parts = new HashSet<>();
    parts.add(task.getContainer().getImage().replaceFirst("@.*", "").replaceFirst(":latest$", ""));
    task.getNetworksList().forEach(network -> parts.add(network.getTarget()));
    TaskFiles.secrets(task).forEach(secret -> parts.add(secret.getSecretId()));
    TaskFiles.configs(task).forEach(config -> parts.add(config.getConfigId()));
    return parts;
  }
}
