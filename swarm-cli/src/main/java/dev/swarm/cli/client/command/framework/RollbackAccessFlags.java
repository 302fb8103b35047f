package dev.swarm.cli.client.command.framework;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.level.ClusterFeature;
import java.io.IOException;
import java.util.List;

/** The flags that decide a rollback which would open a protected page. */
public final class RollbackAccessFlags {
  public static final String KEEP = "keep-access";
  public static final String WIDEN = "widen-access";

  private RollbackAccessFlags() {}

  public static List<Flag> flags() {
    return List.of(
        Flag.toggle(KEEP, "Keep the routes' current access rules if the earlier ones admit more"),
        Flag.toggle(WIDEN, "Restore the routes' earlier access rules even if they admit more"));
  }

  /** Adds the user's choice to a rollback's request. */
  public static RequestTarget addTo(RequestTarget target, CommandContext context, ParsedFlags flags)
      throws IOException {
    if (flags.on(KEEP) && flags.on(WIDEN)) {
      throw UsageError.conflict("--%s cannot be combined with --%s".formatted(KEEP, WIDEN));
    }
    if (flags.on(KEEP)) {
      // An older leader would ignore the choice.
      context.require(ClusterFeature.PROTECTED_ROUTES, "keep the access rules in a rollback");
      return target.with("access", "keep");
    }
    return flags.on(WIDEN) ? target.with("access", "widen") : target;
  }
}
