package dev.swarm.cli.client.command.system;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.KeyReader;
import dev.swarm.cli.client.command.service.DomainWaiter;
import dev.swarm.cli.client.command.service.ServiceWaiter;
import dev.swarm.cli.json.ProxyJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.text.TextDecoder;
import dev.swarm.core.model.spec.DefaultImage;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.ProxyStatus;
import dev.swarm.v1.UpdateProxyRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Implements {@code swarm proxy enable} and {@code swarm proxy update}. */
public final class ProxySettingsCommands {
  private static final int FILE_BYTES_MAX = 48 << 10;
  private static final List<String> SWITCHES = List.of("metrics", "proxy-protocol");

  /** Each is named after its field in {@link ProxySettings}. */
  private static final List<Flag> FLAGS =
      List.of(
          Flag.value("acme-ca", "file", "CA certificates that the ACME server is verified with")
              .notEmpty(),
          Flag.value("acme-directory", "url", "ACME directory (default: Let's Encrypt)").notEmpty(),
          Flag.value("email", "string", "Optional contact address; left out if the CA rejects it")
              .notEmpty(),
          Flag.value("health-path", "string", "Path that answers a load balancer's health check")
              .notEmpty(),
          Flag.value(
                  "image",
                  "string",
                  "Image of Caddy (default: this release's, %s)"
                      .formatted(DefaultImage.CADDY.reference()))
              .notEmpty(),
          Flag.toggle("metrics", "Report each domain's requests to the daemons' metrics"),
          Flag.toggle("proxy-protocol", "Accept the PROXY protocol from the trusted proxies"),
          Flag.list(
              "trusted-proxies",
              "list",
              "Addresses or subnets of load balancers and CDNs, separated by commas"));

  private ProxySettingsCommands() {}

  public static Command enable() {
    return Command.of(
        "proxy enable",
        "",
        0,
        0,
        "Serve the services' domains over HTTPS, and accept the CA's terms of service",
        FLAGS,
        (context, flags, _) -> {
          ProxyStatus status =
              ProxyCommands.post(
                  context, "enable", ProxyJsonMappings.SETTINGS.write(settings(context, flags)));
          // The request cannot tell "false" from an omitted setting.
          List<String> off =
              turnedOff(flags).stream().filter(name -> isSet(status.getSettings(), name)).toList();
          if (off.isEmpty()) {
            return await(context, status);
          }
          return await(
              context, post(context, UpdateProxyRequest.newBuilder().addAllResetSettings(off)));
        });
  }

  public static Command update() {
    Flag reset =
        Flag.list("reset", "list", "Return a setting, such as health-path, to its default");
    return Command.of(
        "proxy update",
        "",
        0,
        0,
        "Change some of the proxy's settings, and keep the others",
        Stream.concat(FLAGS.stream(), Stream.of(reset)).toList(),
        (context, flags, _) -> {
          UpdateProxyRequest.Builder request =
              UpdateProxyRequest.newBuilder().setSettings(settings(context, flags));
          items(flags, "reset").forEach(name -> request.addResetSettings(name.replace('-', '_')));
          request.addAllResetSettings(turnedOff(flags));
          return await(context, post(context, request));
        });
  }

  /** Returns the fields of the switches that are given as false. */
  private static List<String> turnedOff(ParsedFlags flags) {
    return SWITCHES.stream()
        .filter(name -> flags.has(name) && !flags.on(name))
        .map(name -> name.replace('-', '_'))
        .toList();
  }

  private static boolean isSet(ProxySettings settings, String field) {
    return settings.hasField(ProxySettings.getDescriptor().findFieldByName(field));
  }

  private static ProxyStatus post(CommandContext context, UpdateProxyRequest.Builder request)
      throws IOException {
    return ProxyCommands.post(context, "update", ProxyJsonMappings.CHANGES.write(request.build()));
  }

  private static ProxySettings settings(CommandContext context, ParsedFlags flags)
      throws IOException {
    if (flags.on("metrics")) {
      context.require(ClusterFeature.PROXY_METRICS);
    }
    ProxySettings.Builder settings =
        ProxySettings.newBuilder()
            .setEmail(flags.text("email"))
            .setAcmeDirectory(flags.text("acme-directory"))
            .setImage(flags.text("image"))
            .addAllTrustedProxies(items(flags, "trusted-proxies"))
            .setProxyProtocol(flags.on("proxy-protocol"))
            .setMetrics(flags.on("metrics"))
            .setHealthPath(flags.text("health-path"));
    if (flags.has("acme-ca")) {
      try (InputStream in = KeyReader.open(Path.of(flags.text("acme-ca")))) {
        settings.setAcmeCa(TextDecoder.read(in, flags.text("acme-ca"), FILE_BYTES_MAX));
      }
    }
    return settings.build();
  }

  private static List<String> items(ParsedFlags flags, String name) {
    return flags.all(name).stream()
        .flatMap(value -> Stream.of(value.strip().split("[,\\s]+", -1)))
        .toList();
  }

  private static int await(CommandContext context, ProxyStatus status) throws IOException {
    int code =
        ServiceWaiter.await(
            context,
            List.of(ServiceWaiter.Watched.changed(status.getServiceId(), "swarm-proxy", 0)),
            false);
    if (code == 0) {
      context.line("The proxy listens on ports 80 and 443 of every node.");
      var _ =
          DomainWaiter.await(
              context, status.getDomainsList().stream().map(DomainStatus::getName).toList(), false);
    }
    return code;
  }
}
