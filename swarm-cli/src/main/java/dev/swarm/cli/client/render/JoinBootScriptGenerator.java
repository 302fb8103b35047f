package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Generates cloud-init and Ignition files that make a new machine join a swarm at first boot. Both
 * contain a script that tries every manager for several minutes and deletes itself after joining.
 */
public final class JoinBootScriptGenerator {
  private static final String SCRIPT = "/etc/join-swarm";

  /** Mode 0700, because the script contains the token. */
  private static final int SCRIPT_MODE = 0b111_000_000;

  private static final String IGNITION_VERSION = "3.4.0";

  private static final String UNIT =
      """
      [Unit]
      Description=Join the swarm
      Requires=docker.service
      After=docker.service network-online.target
      Wants=network-online.target
      ConditionPathExists=%1$s

      [Service]
      Type=oneshot
      ExecStart=/bin/sh %1$s

      [Install]
      WantedBy=multi-user.target
      """
          .formatted(SCRIPT);

  private JoinBootScriptGenerator() {}

  /**
   * Returns cloud-init user data for Debian and Ubuntu.
   *
   * @param managers addresses with ports
   * @param packageUrl the URL of Swarm's Debian package; if empty, Docker Engine joins instead
   */
  public static String cloudInit(List<String> managers, String token, Optional<String> packageUrl) {
    String script =
        packageUrl
            .map(url -> script("swarm", "swarm info", install(url), managers, token))
            .orElseGet(() -> script("docker swarm", "docker info", "", managers, token));
    return """
    #cloud-config
    packages: [docker.io, curl]
    write_files:
      - path: %1$s
        permissions: '0700'
        content: |
    %2$s\
    runcmd:
      - [%1$s]
    """
        .formatted(SCRIPT, script.indent(6));
  }

  /** Returns an Ignition 3.4 config that makes Docker Engine join on Fedora CoreOS or Flatcar. */
  public static String ignition(List<String> managers, String token) {
    ObjectNode config = Json.object();
    config.putObject("ignition").put("version", IGNITION_VERSION);
    byte[] script =
        script("docker swarm", "docker info", "", managers, token).getBytes(StandardCharsets.UTF_8);
    config
        .putObject("storage")
        .putArray("files")
        .addObject()
        .put("path", SCRIPT)
        .put("mode", SCRIPT_MODE)
        .putObject("contents")
        .put("source", "data:;base64," + Base64.getEncoder().encodeToString(script));
    config
        .putObject("systemd")
        .putArray("units")
        .addObject()
        .put("name", "join-swarm.service")
        .put("enabled", true)
        .put("contents", UNIT);
    return Json.pretty(config) + "\n";
  }

  private static String install(String url) {
    return """
    for _ in $(seq 60); do
      [ -x /usr/bin/swarm ] && break
      curl -fsSL --retry 10 -o /var/cache/swarm.deb '%s' && apt-get install -y /var/cache/swarm.deb
      sleep 5
    done
    """
        .formatted(url);
  }

  private static String script(
      String executable, String info, String install, List<String> managers, String token) {
    return """
    #!/bin/sh
    # Lets this machine join its swarm.
    %s\
    joined() { [ "$(%s --format '{{.Swarm.LocalNodeState}}')" = active ]; }
    for _ in $(seq 60); do
      for manager in %s; do
        joined || %s join --token %s "$manager"
        joined && rm -f %s && exit
      done
      sleep 5
    done
    exit 1
    """
        .formatted(install, info, String.join(" ", managers), executable, token, SCRIPT);
  }
}
