package dev.swarm.compose.file;

import com.google.protobuf.BoolValue;
import dev.swarm.compose.yaml.ComposeValues;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.core.model.spec.ContainerSyntax;
import dev.swarm.core.operation.deploy.StackNamespace;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.HealthConfig;
import docker.swarmkit.v1.Privileges;
import java.util.List;
import java.util.TreeMap;

/** Converts a Compose service to a ContainerSpec, except for its mounts, secrets and configs. */
public final class ComposeContainerSpecConverter {
  private ComposeContainerSpecConverter() {}

  static ContainerSpec.Builder container(Mapping service, StackNamespace stack) {
    ContainerSpec.Builder container =
        ContainerSpec.newBuilder()
            .setImage(service.text("image").orElse(""))
            .putAllLabels(ComposeSocketLabels.misplaced(service))
            .putAllLabels(stack.labelled(service.map("labels")))
            .addAllCommand(service.texts("entrypoint"))
            .addAllArgs(service.texts("command"))
            .addAllEnv(environment(service.child("environment")))
            .setTty(service.on("tty"))
            .setOpenStdin(service.on("stdin_open"))
            .setReadOnly(service.on("read_only"))
            .addAllGroups(service.texts("group_add"))
            .setPrivileges(Privileges.getDefaultInstance())
            .putAllSysctls(service.map("sysctls"));
    service.text("hostname").ifPresent(container::setHostname);
    service.text("working_dir").ifPresent(container::setDir);
    service.text("user").ifPresent(container::setUser);
    service.text("stop_signal").ifPresent(container::setStopSignal);
    ComposeValues.choice(service, "isolation", ContainerSpec.Isolation.class)
        .ifPresent(container::setIsolation);
    service.get("init").ifPresent(value -> container.setInit(BoolValue.of(service.on("init"))));
    service.number("oom_score_adj").ifPresent(container::setOomScoreAdj);
    service
        .child("deploy")
        .child("resources")
        .child("limits")
        .number("pids")
        .ifPresent(container::setPidsLimit);
    ComposeValues.duration(service, "stop_grace_period").ifPresent(container::setStopGracePeriod);
    service
        .get("healthcheck")
        .ifPresent(check -> container.setHealthcheck(health((Mapping) check)));
    service.texts("extra_hosts").forEach(entry -> container.addHosts(host(entry)));
    dns(service, container);
    ContainerSyntax.setCapabilities(
        container,
        ContainerSyntax.capabilities(service.texts("cap_add")),
        ContainerSyntax.capabilities(service.texts("cap_drop")));
    new TreeMap<>(service.child("ulimits").entries())
        .forEach((name, value) -> container.addUlimits(ulimit(value).setName(name)));
    return container;
  }

  public static List<String> environment(Mapping environment) {
    return environment.entries().entrySet().stream()
        .map(each ->
            each.getKey()
                + (YamlValue.isNull(each.getValue())
                    ? ""
                    : "=" + ((Scalar) each.getValue()).text()))
        .sorted()
        .toList();
  }

  /** Converts an {@code extra_hosts} entry, {@code name:address}, to {@code "address name"}. */
  private static String host(String text) {
    int colon = text.indexOf(':');
    return text.substring(colon + 1) + " " + text.substring(0, colon);
  }

  private static void dns(Mapping service, ContainerSpec.Builder container) {
    ContainerSpec.DNSConfig dns =
        ContainerSpec.DNSConfig.newBuilder()
            .addAllNameservers(service.texts("dns"))
            .addAllSearch(service.texts("dns_search"))
            .addAllOptions(service.texts("dns_opt"))
            .build();
    if (!dns.equals(ContainerSpec.DNSConfig.getDefaultInstance())) {
      container.setDnsConfig(dns);
    }
  }

  private static HealthConfig.Builder health(Mapping check) {
    if (check.on("disable")) {
      if (!check.items("test").isEmpty()) {
        throw check.position().error("test and disable can't be set at the same time");
      }
      return HealthConfig.newBuilder().addTest("NONE");
    }
    HealthConfig.Builder health = HealthConfig.newBuilder().addAllTest(check.texts("test"));
    ComposeValues.nonZeroDuration(check, "interval").ifPresent(health::setInterval);
    ComposeValues.nonZeroDuration(check, "timeout").ifPresent(health::setTimeout);
    ComposeValues.nonZeroDuration(check, "start_period").ifPresent(health::setStartPeriod);
    ComposeValues.nonZeroDuration(check, "start_interval").ifPresent(health::setStartInterval);
    ComposeValues.count(check, "retries").ifPresent(health::setRetries);
    return health;
  }

  private static ContainerSpec.Ulimit.Builder ulimit(YamlValue value) {
    if (value instanceof Mapping both) {
      return ContainerSpec.Ulimit.newBuilder()
          .setSoft(both.number("soft").orElse(0L))
          .setHard(both.number("hard").orElse(0L));
    }
    long limit = Long.parseLong(((Scalar) value).text());
    return ContainerSpec.Ulimit.newBuilder().setSoft(limit).setHard(limit);
  }
}
