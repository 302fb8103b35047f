package dev.swarm.cli.client.command.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.InterruptHook;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.client.command.framework.ProgressDisplay.Line;
import dev.swarm.cli.json.ApiViews.SwarmView;
import dev.swarm.cli.json.NodeJsonMappings;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.progress.RootRotationProgress;
import dev.swarm.v1.Progress;
import docker.swarmkit.v1.CAConfig;
import docker.swarmkit.v1.NodeTLSInfo;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Implements {@code swarm ca}, which shows or rotates the root CA certificate. */
public final class CaCommand {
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

  private static int await(CommandContext context, boolean quiet) throws IOException {
    ProgressDisplay display = ProgressDisplay.of(context, quiet);
    DaemonPoller poller = new DaemonPoller(context, "the rotation");
    try (InterruptHook _ =
        InterruptHook.install(
            context.out(), () -> "\nThe rotation continues in the background.\n")) {
      var _ =
          poller.await(() -> pollRotation(context, display), now -> poller.explain(display, now));
    }
    if (!quiet) {
      showRoot(context, poller.retry(context::swarm));
    }
    return 0;
  }

  private static Progress pollRotation(CommandContext context, ProgressDisplay display)
      throws IOException {
    SwarmView swarm = context.swarmView();
    RootRotationProgress rotation =
        new RootRotationProgress(
            tls(swarm), swarm.rootRotationInProgress(), ApiObjects.nodes(context));
    int total = rotation.nodes().size();
    display.show(
        List.of(
            line("rotated TLS certificates", total - rotation.withOldCertificate().size(), total),
            line("rotated CA certificates", total - rotation.withOldRoot().size(), total)));
    return rotation.progress();
  }

  private static Line line(String label, int done, int total) {
    return new Line(label, done + "/" + total + " nodes", done, total);
  }

  private static void showRoot(CommandContext commandContext, JsonNode swarm) throws IOException {
    String root = trustRoot(swarm).strip();
    if (root.isEmpty()) {
      throw new IOException("no CA information available");
    }
    commandContext.line(root);
  }

  static String trustRoot(JsonNode swarm) {
    return tls(RecordJson.readResponse(SwarmView.class, swarm)).getTrustRoot().toStringUtf8();
  }

  private static NodeTLSInfo tls(SwarmView swarm) {
    return NodeJsonMappings.TLS_INFO.readResponse(NodeTLSInfo.class, swarm.tlsInfo());
  }
}
