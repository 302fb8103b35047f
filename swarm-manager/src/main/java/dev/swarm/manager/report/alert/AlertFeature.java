package dev.swarm.manager.report.alert;

import dev.swarm.core.health.Diagnosis;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.loop.FeatureContext;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Starts a manager's alerts, which stop with its event loops. */
public final class AlertFeature {
  private final FeatureContext context;
  private final Supplier<CompletionStage<Diagnosis>> diagnose;
  private final AlertSender webhooks;

  public AlertFeature(FeatureContext context, Supplier<CompletionStage<Diagnosis>> diagnose) {
    this.context = context;
    this.diagnose = diagnose;
    ControlLoop control = context.control();
    webhooks =
        new WebhookSender(control::snapshot, context.self(), context.blocking(), context.clock());
    control.listen(
        new AlertMonitor(
            control,
            context.log(),
            diagnose,
            webhooks,
            new QuorumAlertStore(context.directory()),
            context.memberEvents(),
            context.clock()));
  }

  public AlertsService newService() {
    return new AlertsService(context.control(), diagnose, webhooks, context.clock());
  }
}
