package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.client.command.framework.ProgressDisplay.Line;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import docker.swarmkit.v1.CAConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm ca}, which shows or rotates the root CA certificate. */
public final class CaCommand {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final List<String> ROTATING =
      List.of("ca-cert", "ca-key", "cert-expiry", "external-ca");

  private CaCommand() {}

  public static Command command() {
    List<Flag> flags = new ArrayList<>();
    for (Flag flag : SwarmSpecFlags.cluster()) {
      if (ROTATING.contains(flag.name())) {
        flags.add(flag.withoutDefault());
      }
    }
    flags.addAll(
        List.of(
            Flag.value("ca-cert", "pem-file", "New root CA certificate"),
            Flag.value("ca-key", "pem-file", "Private key of the new root CA certificate"),
            Flag.toggle("detach", "Do not wait for the rotation to finish").withLetter('d'),
            Flag.toggle("quiet", "Wait without showing progress").withLetter('q'),
            Flag.toggle(
                "rotate",
                "Rotate the root CA; a new one is generated unless you provide a certificate")));
    return Command.of(
        "ca", "", 0, 0, "Show or rotate the root CA certificate", flags, CaCommand::run);
  }

  private static int run(
      CommandContext commandContext, ParsedFlags parsedFlags, List<String> operands)
      throws IOException {
    String certificate = parsedFlags.value("ca-cert", SwarmSpecFlags::pem).orElse("");
    String key = parsedFlags.value("ca-key", SwarmSpecFlags::pem).orElse("");
    JsonNode swarm = commandContext.swarm();
    if (!parsedFlags.on("rotate")) {
      for (String name : ROTATING) {
        if (parsedFlags.has(name)) {
          throw UsageError.conflict("--" + name + " requires --rotate");
        }
      }
      showRoot(commandContext, swarm);
      return 0;
    }
    check(parsedFlags);
    SwarmUpdateCommand.change(
        commandContext,
        swarm,
        spec -> edit(parsedFlags, certificate, key, spec.getCaConfigBuilder()),
        target -> target);
    return parsedFlags.on("detach") ? 0 : await(commandContext, parsedFlags.on("quiet"));
  }

  private static void check(ParsedFlags parsedFlags) {
    if (parsedFlags.has("external-ca") && !parsedFlags.has("ca-cert")) {
      throw UsageError.conflict(
          "--external-ca needs --ca-cert with the external CA's signing certificate; to add an"
              + " external CA for the current root certificate, use 'swarm update --external-ca'");
    }
    if (parsedFlags.has("ca-cert")
        && !parsedFlags.has("external-ca")
        && !parsedFlags.has("ca-key")) {
      throw UsageError.conflict("--ca-cert needs --ca-key or --external-ca as well");
    }
  }

  private static void edit(
      ParsedFlags parsedFlags, String certificate, String key, CAConfig.Builder config) {
    SwarmSpecFlags.applyCa(parsedFlags, config, certificate);
    if (certificate.isEmpty() && key.isEmpty()) {
      config.setForceRotate(config.getForceRotate() + 1);
    } else {
      config
          .setSigningCaCert(ByteString.copyFromUtf8(certificate))
          .setSigningCaKey(ByteString.copyFromUtf8(key));
    }
  }

  private static int await(CommandContext commandContext, boolean quiet) throws IOException {
    ProgressDisplay.OutputMode outputMode =
        quiet
            ? ProgressDisplay.OutputMode.SILENT
            : commandContext.clientEnvironment().terminal()
                ? ProgressDisplay.OutputMode.TERMINAL
                : ProgressDisplay.OutputMode.PLAIN;
    ProgressDisplay progressDisplay = new ProgressDisplay(commandContext.out(), outputMode);
    try (InterruptHook _ =
        InterruptHook.install(
            commandContext.out(), () -> "\nThe rotation continues in the background.\n")) {
      while (true) {
        JsonNode swarm = commandContext.swarm();
        if (pollRotation(commandContext, progressDisplay, swarm)) {
          if (!quiet) {
            showRoot(commandContext, swarm);
          }
          return 0;
        }
        commandContext.clientEnvironment().sleeper().sleep(POLL_INTERVAL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return 1;
    }
  }

  private static boolean pollRotation(
      CommandContext commandContext, ProgressDisplay progressDisplay, JsonNode swarm)
      throws IOException {
    JsonNode wanted = swarm.path("TLSInfo");
    JsonNode nodes = commandContext.api().get(RequestTarget.of("nodes"));
    int certificates = 0;
    int roots = 0;
    for (JsonNode node : nodes) {
      JsonNode tls = node.path("Description").path("TLSInfo");
      boolean sameIssuer =
          tls.path("CertIssuerPublicKey").equals(wanted.path("CertIssuerPublicKey"))
              && tls.path("CertIssuerSubject").equals(wanted.path("CertIssuerSubject"));
      certificates += sameIssuer ? 1 : 0;
      roots += tls.path("TrustRoot").equals(wanted.path("TrustRoot")) ? 1 : 0;
    }
    int total = nodes.size();
    boolean issued = certificates == total && !swarm.path("RootRotationInProgress").asBoolean();
    progressDisplay.show(
        List.of(
            new Line(
                "rotated TLS certificates",
                certificates + "/" + total + " nodes",
                certificates,
                total),
            new Line(
                "rotated CA certificates",
                (issued ? roots : 0) + "/" + total + " nodes",
                issued ? roots : 0,
                total)));
    return issued && roots == total;
  }

  private static void showRoot(CommandContext commandContext, JsonNode swarm) throws IOException {
    String root = swarm.path("TLSInfo").path("TrustRoot").asText().strip();
    if (root.isEmpty()) {
      throw new IOException("no CA information available");
    }
    commandContext.line(root);
  }
}
