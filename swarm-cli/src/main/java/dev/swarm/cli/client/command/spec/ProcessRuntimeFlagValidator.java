package dev.swarm.cli.client.command.spec;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import java.util.List;

/**
 * Validates the flags of services that use the process runtime, whose tasks are host processes
 * instead of containers.
 */
final class ProcessRuntimeFlagValidator {
  static final String NAME = "process";

  /** Flags that apply only to containers. */
  private static final List<String> CONTAINER_ONLY =
      List.of(
          "cap-add",
          "cap-drop",
          "config",
          "config-add",
          "config-rm",
          "container-label",
          "container-label-add",
          "container-label-rm",
          "credential-spec",
          "device",
          "device-add",
          "dns",
          "dns-add",
          "dns-option",
          "dns-option-add",
          "dns-option-rm",
          "dns-rm",
          "dns-search",
          "dns-search-add",
          "dns-search-rm",
          "entrypoint",
          "gpus",
          "group",
          "group-add",
          "group-rm",
          "health-cmd",
          "health-interval",
          "health-retries",
          "health-start-interval",
          "health-start-period",
          "health-timeout",
          "host",
          "host-add",
          "host-rm",
          "hostname",
          "init",
          "isolation",
          "log-driver",
          "log-opt",
          "memory-swap",
          "memory-swappiness",
          "mount",
          "mount-add",
          "mount-rm",
          "network",
          "network-add",
          "network-rm",
          "no-healthcheck",
          "oom-score-adj",
          "privileged",
          "read-only",
          "security-opt",
          "security-opt-add",
          "shm-size",
          "sidecar-of",
          "sidecar-shares",
          "sysctl",
          "sysctl-add",
          "sysctl-rm",
          "tty",
          "ulimit",
          "ulimit-add",
          "ulimit-rm",
          "user",
          "with-registry-auth");

  private static final List<String> PAYLOAD =
      List.of(
          "args",
          "env-add",
          "env-rm",
          "image",
          "secret-add",
          "secret-rm",
          "stop-grace-period",
          "stop-signal",
          "workdir");

  private ProcessRuntimeFlagValidator() {}

  /** Throws {@link UsageError} for a flag that would edit a payload which the API does not show. */
  static void checkCustom(ParsedFlags parsedFlags, String runtime) {
    for (String name : PAYLOAD) {
      if (parsedFlags.has(name)) {
        throw UsageError.conflict(
            "--%s cannot be used with the runtime %s: update the service from Java"
                .formatted(name, runtime));
      }
    }
  }

  /** Throws {@link UsageError} if a container-only flag was given. */
  static void check(ParsedFlags parsedFlags) {
    for (String name : parsedFlags.names()) {
      if (CONTAINER_ONLY.contains(name)) {
        throw UsageError.conflict(
            "--" + name + " needs a container and cannot be used with the process runtime");
      }
    }
  }
}
