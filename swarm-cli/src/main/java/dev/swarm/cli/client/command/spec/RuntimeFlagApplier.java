package dev.swarm.cli.client.command.spec;

import com.google.protobuf.Any;
import com.google.protobuf.BoolValue;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.v1.ProcessSpec;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.ContainerSpec.Isolation;
import docker.swarmkit.v1.HealthConfig;
import docker.swarmkit.v1.TaskSpec;
import java.io.IOException;
import java.util.Optional;

/**
 * Applies the container and process flags that {@code service create} and {@code service update}
 * share.
 */
record RuntimeFlagApplier(ParsedFlags flags) {
  /** Completes {@code process} and makes it the payload of the task's runtime. */
  void process(TaskSpec.Builder task, ProcessSpec.Builder process, ObjectIdResolver resolver)
      throws IOException {
    if (flags.value("limit-pids", NumberParser::uint).orElse(0L) != 0) {
      throw UsageError.conflict("--limit-pids applies only to container tasks");
    }
    text("workdir").ifPresent(process::setDir);
    text("stop-signal").ifPresent(process::setStopSignal);
    flags
        .value("stop-grace-period", FlagValueParsers::duration)
        .ifPresent(process::setStopGracePeriod);
    if (!process.build().equals(ProcessSpec.getDefaultInstance())) {
      task.getGenericBuilder().setPayload(Any.pack(process.build()));
    }
    var secrets =
        SecretAndConfigEditor.secrets(flags, task.getGeneric().getSecretsList(), resolver);
    task.getGenericBuilder().clearSecrets().addAllSecrets(secrets);
  }

  void container(ContainerSpec.Builder container, ObjectIdResolver resolver) throws IOException {
    ListFlag labels = new ListFlag(flags, "container-label");
    labels.removed().forEach(container::removeLabels);
    container.putAllLabels(TextSplitter.map(labels.added(FlagValueParsers::label)));
    ListFlag sysctls = new ListFlag(flags, "sysctl");
    TextSplitter.map(sysctls.removed()).keySet().forEach(container::removeSysctls);
    container.putAllSysctls(TextSplitter.map(sysctls.added()));
    flags
        .value("entrypoint", TextSplitter::shell)
        .ifPresent(words -> container.clearCommand().addAllCommand(words));
    text("workdir").ifPresent(container::setDir);
    text("user").ifPresent(container::setUser);
    text("hostname").ifPresent(container::setHostname);
    text("stop-signal").ifPresent(container::setStopSignal);
    text("isolation")
        .map(text -> FlagValueParsers.choice("--isolation", text, Isolation.ISOLATION_DEFAULT))
        .ifPresent(container::setIsolation);
    flags.value("init", Boolean::valueOf).map(BoolValue::of).ifPresent(container::setInit);
    flags.value("tty", Boolean::valueOf).ifPresent(container::setTty);
    flags.value("read-only", Boolean::valueOf).ifPresent(container::setReadOnly);
    flags
        .value("stop-grace-period", FlagValueParsers::duration)
        .ifPresent(container::setStopGracePeriod);
    flags.value("oom-score-adj", NumberParser::signed).ifPresent(container::setOomScoreAdj);
    flags.value("limit-pids", NumberParser::uint).ifPresent(container::setPidsLimit);
    health(container);
    var secrets = SecretAndConfigEditor.secrets(flags, container.getSecretsList(), resolver);
    container.clearSecrets().addAllSecrets(secrets);
    SecretAndConfigEditor.configs(flags, container, resolver);
  }

  private void health(ContainerSpec.Builder container) {
    boolean some =
        flags.hasAny(
            "health-cmd",
            "health-interval",
            "health-retries",
            "health-start-interval",
            "health-start-period",
            "health-timeout");
    if (!some && !flags.has("no-healthcheck")) {
      return;
    }
    HealthConfig.Builder health = container.getHealthcheckBuilder();
    if (flags.on("no-healthcheck")) {
      if (some) {
        throw UsageError.conflict("--no-healthcheck and --health-… contradict each other");
      }
      health.clear().addTest("NONE");
      return;
    }
    if (flags.has("health-cmd") || health.getTestList().indexOf("NONE") == 0) {
      health.clearTest();
    }
    if (!flags.text("health-cmd").isEmpty()) {
      health.addTest("CMD-SHELL").addTest(flags.text("health-cmd"));
    }
    flags.value("health-interval", FlagValueParsers::duration).ifPresent(health::setInterval);
    flags.value("health-timeout", FlagValueParsers::duration).ifPresent(health::setTimeout);
    flags
        .value("health-start-period", FlagValueParsers::duration)
        .ifPresent(health::setStartPeriod);
    flags
        .value("health-start-interval", FlagValueParsers::duration)
        .ifPresent(health::setStartInterval);
    flags
        .value("health-retries", NumberParser::uint)
        .ifPresent(n -> health.setRetries(FlagValueParsers.count("--health-retries", n)));
  }

  private Optional<String> text(String flag) {
    return flags.value(flag, text -> text);
  }
}
