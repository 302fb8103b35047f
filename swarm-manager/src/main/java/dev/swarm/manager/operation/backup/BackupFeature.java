package dev.swarm.manager.operation.backup;

import dev.swarm.manager.dispatcher.Dispatcher;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.loop.FeatureContext;
import dev.swarm.manager.operation.image.ImageStorage;

/** Starts and stops a manager's backups and restores. */
public final class BackupFeature {
  private final FeatureContext context;
  private final RecoveryService recovery;
  private final BackupRunner runner;

  public BackupFeature(FeatureContext context, Dispatcher dispatcher, ImageStorage pushedImages) {
    this.context = context;
    ControlLoop control = context.control();
    recovery = new RecoveryService(control, context.log(), dispatcher::returned, context.clock());
    BackupHost host =
        new ManagerBackupHost(
            context.self(),
            dispatcher.requests(),
            pushedImages,
            recovery,
            context.subdirectory("backup"),
            context.clock(),
            context.random(),
            context.blocking());
    runner = new BackupRunner(control, host, context.logEvents(), context.clock());
    control.listen(runner);
  }

  public BackupsService newService() {
    return new BackupsService(
        context.control(), runner::withProgress, context.ids(), context.random(), context.clock());
  }

  public RecoveryService recovery() {
    return recovery;
  }

  public void close() {
    runner.leading(false);
  }
}
