package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.v1.MaintenanceOptions;
import java.time.Duration;

/**
 * The settings of a {@link Maintenance} run. Instances are immutable: {@code
 * MaintenanceSettings.defaults().withReboot(true)}.
 */
@PublicApi
public final class MaintenanceSettings {
  private final MaintenanceOptions options;

  private MaintenanceSettings(MaintenanceOptions.Builder options) {
    this.options = options.build();
  }

  /** Returns the defaults. A resumed run keeps its stored value for each setting left unchanged. */
  public static MaintenanceSettings defaults() {
    return new MaintenanceSettings(MaintenanceOptions.newBuilder());
  }

  /**
   * Announces that every host reboots. Unlike {@link HostMaintainer.Outcome#REBOOTING}, this also
   * works if the reboot ends the calling program.
   */
  public MaintenanceSettings withReboot(boolean reboot) {
    return new MaintenanceSettings(options.toBuilder().setReboot(reboot));
  }

  /** Sets whether to maintain a manager that the quorum depends on. */
  public MaintenanceSettings withQuorumLossAllowed(boolean allowed) {
    return new MaintenanceSettings(options.toBuilder().setAllowQuorumLoss(allowed));
  }

  /** Sets whether to drain a node even if one of its tasks has no room on another node. */
  public MaintenanceSettings withPendingAllowed(boolean allowed) {
    return new MaintenanceSettings(options.toBuilder().setAllowPending(allowed));
  }

  /** Sets when a drain stops the tasks that have not moved. The default is 5 minutes. */
  public MaintenanceSettings withDrainDeadline(Duration deadline) {
    Arguments.notNull("deadline", deadline);
    return new MaintenanceSettings(
        options.toBuilder().setDrainDeadline(Durations.toWire(deadline)));
  }

  /** Sets the limit of each wait, such as for a reboot. The default is 10 minutes. */
  public MaintenanceSettings withTimeout(Duration timeout) {
    Arguments.notNull("timeout", timeout);
    return new MaintenanceSettings(options.toBuilder().setTimeout(Durations.toWire(timeout)));
  }

  /** Sets how long health must be no worse than before, after each node. The default is 15 s. */
  public MaintenanceSettings withMonitor(Duration monitor) {
    Arguments.notNull("monitor", monitor);
    return new MaintenanceSettings(options.toBuilder().setMonitor(Durations.toWire(monitor)));
  }

  MaintenanceOptions options() {
    return options;
  }
}
