package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.remedy.RealTime;
import dev.swarm.cli.remedy.Terminal;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Runs the commands of a message's case in a shell, and adds the step {@code sh SCRIPT}. */
abstract class ShellTerminal implements Terminal {
  abstract CommandResult shell(String script);

  @Override
  public final Output swarm(String line) {
    CommandResult result = shell("swarm " + line);
    return new Output(result.succeeded(), result.out() + result.err());
  }

  @Override
  public final String read(String source) {
    CommandResult result = shell(scriptOf(source));
    return result.out() + result.err();
  }

  @Override
  public void arrange(String step, Map<String, String> variables) {
    shell(scriptOf(step)).ok();
  }

  @Override
  public final boolean waitUntil(BooleanSupplier condition) {
    return RealTime.waitUntil(condition, SwarmDriver.LIMIT, Duration.ofMillis(200));
  }

  private static String scriptOf(String step) {
    assertTrue(step.startsWith("sh "), "unknown step: " + step);
    return step.substring("sh ".length());
  }
}
