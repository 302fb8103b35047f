package dev.swarm.cli.client.command.cluster;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.render.JoinBootScriptGenerator;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.InvalidValueException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The options for generating user data: a boot-time script that joins a new machine to the swarm.
 *
 * @param format {@code cloud-init} or {@code ignition}
 * @param packageUrl the URL of the Swarm package; if empty, the machine's Docker Engine joins
 *     instead
 */
record JoinBootScriptOptions(String format, Optional<String> packageUrl) {
  private static final String CLOUD_INIT = "cloud-init";

  /** Allows only characters that are safe inside single quotes in a shell. */
  private static final Pattern URL =
      Pattern.compile("https?://[A-Za-z0-9._~:/?#\\[\\]@!$&()*+,;=%-]+");

  static List<Flag> flags() {
    return List.of(
        Flag.value(
                "user-data",
                "format",
                "Print user data that makes a new machine join at first boot (\"cloud-init\","
                    + " \"ignition\")")
            .withChoices(CLOUD_INIT, "ignition"),
        Flag.value(
            "package",
            "URL",
            "URL of the Swarm Debian package for --user-data cloud-init to install; if omitted, the"
                + " machine's Docker Engine joins"));
  }

  static boolean isWanted(ParsedFlags parsedFlags) {
    if (parsedFlags.has("package") && !parsedFlags.has("user-data")) {
      throw UsageError.conflict("--package requires --user-data cloud-init");
    }
    return parsedFlags.has("user-data");
  }

  static JoinBootScriptOptions of(ParsedFlags parsedFlags, String role) {
    JoinBootScriptOptions data =
        new JoinBootScriptOptions(
            parsedFlags.text("user-data"),
            parsedFlags.value("package", JoinBootScriptOptions::url));
    if (data.packageUrl().isPresent() && !data.format().equals(CLOUD_INIT)) {
      throw UsageError.conflict("--package requires --user-data cloud-init");
    }
    if (data.packageUrl().isEmpty() && role.equals("manager")) {
      throw UsageError.conflict(
          "a Docker Engine joins as a worker only: for a manager, use --user-data cloud-init and"
              + " --package with the URL of the Swarm package");
    }
    return data;
  }

  private static String url(String text) {
    if (!URL.matcher(text).matches()) {
      throw new InvalidValueException("a URL such as https://example.org/swarm.deb", text);
    }
    return text;
  }

  /**
   * Returns the user data, which contains the secret {@code token}.
   *
   * @param managers the addresses to try, in order
   */
  String render(List<String> managers, String token) {
    return format.equals(CLOUD_INIT)
        ? JoinBootScriptGenerator.cloudInit(managers, token, packageUrl)
        : JoinBootScriptGenerator.ignition(managers, token);
  }
}
