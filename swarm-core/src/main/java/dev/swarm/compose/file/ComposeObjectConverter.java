package dev.swarm.compose.file;

import com.google.protobuf.ByteString;
import dev.swarm.compose.yaml.ComposeValues;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.ProcessText;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.SecretSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Converts the networks, secrets, configs and cluster volumes of a Compose project, except for
 * external ones.
 */
public record ComposeObjectConverter(ComposeProject project, StackNamespace stack) {
  /** The network for services that list no networks. */
  public static final String DEFAULT_NETWORK = "default";

  // The smallest sizes that the managers reject, as Docker's do.
  public static final int SECRET_KIB = 500;
  public static final int CONFIG_KIB = 1000;

  public void addObjects(StackSpec.Builder spec) {
    for (String name : own("networks", usedNetworks(project.services()))) {
      spec.addNetworks(
          network(project.tree().child("networks").child(name))
              .setAnnotations(annotations("networks", name)));
    }
    for (String name : own("secrets", project.tree().child("secrets").entries().keySet())) {
      Mapping object = project.tree().child("secrets").child(name);
      SecretSpec.Builder secret =
          spec.addSecretsBuilder().setAnnotations(annotations("secrets", name));
      templating(object).ifPresent(secret::setTemplating);
      if (object.get("driver").isEmpty()) {
        secret.setData(data(object, "secret", SECRET_KIB));
      } else if (object.get("file").isEmpty()) {
        secret.setDriver(ComposeValues.driver(object, "driver_opts", ""));
      } else {
        throw object.position().error("\"driver\" and \"file\" conflict; only use \"driver\"");
      }
    }
    for (String name : own("configs", project.tree().child("configs").entries().keySet())) {
      Mapping object = project.tree().child("configs").child(name);
      ConfigSpec.Builder config =
          spec.addConfigsBuilder()
              .setAnnotations(annotations("configs", name))
              .setData(data(object, "config", CONFIG_KIB));
      templating(object).ifPresent(config::setTemplating);
    }
    ComposeClusterVolumes volumes = new ComposeClusterVolumes(project.tree());
    volumes.own().forEach(key -> spec.addVolumes(volumes.spec(stack, key)));
  }

  private List<String> own(String section, Set<String> names) {
    return names.stream()
        .filter(name -> !project.tree().child(section).child(name).on("external"))
        .toList();
  }

  private Annotations.Builder annotations(String section, String name) {
    Mapping object = project.tree().child(section).child(name);
    return Annotations.newBuilder()
        .setName(project.objectName(stack, section, name))
        .putAllLabels(stack.labelled(object.map("labels")));
  }

  public static Set<String> usedNetworks(Mapping services) {
    Set<String> names = new LinkedHashSet<>();
    for (YamlValue service : services.entries().values()) {
      if (!ComposeProcessSpecConverter.isProcess((Mapping) service)
          && !ComposeSidecars.joinsNetwork((Mapping) service)) {
        Set<String> own = ((Mapping) service).child("networks").entries().keySet();
        names.addAll(own.isEmpty() ? Set.of(DEFAULT_NETWORK) : own);
      }
    }
    return names;
  }

  private static NetworkSpec.Builder network(Mapping network) {
    NetworkSpec.Builder spec =
        NetworkSpec.newBuilder()
            .setDriverConfig(ComposeValues.driver(network, "driver_opts", "overlay"))
            .setInternal(network.on("internal"))
            .setAttachable(network.on("attachable"))
            .setIpv6Enabled(network.on("enable_ipv6"));
    Mapping ipam = network.child("ipam");
    if (!ipam.entries().isEmpty()) {
      spec.getIpamBuilder().setDriver(ComposeValues.driver(ipam, "options", "default"));
    }
    for (YamlValue item : ipam.items("config")) {
      Mapping config = (Mapping) item;
      spec.getIpamBuilder()
          .addConfigsBuilder()
          .setSubnet(config.text("subnet").orElse(""))
          .setRange(config.text("ip_range").orElse(""))
          .setGateway(config.text("gateway").orElse(""))
          .putAllReserved(config.map("aux_addresses"));
    }
    return spec;
  }

  private static Optional<Driver> templating(Mapping object) {
    return object.text("template_driver").map(name -> Driver.newBuilder().setName(name).build());
  }

  private ByteString data(Mapping object, String noun, int kibibytes) {
    if (Stream.of("file", "environment", "content")
            .filter(source -> object.get(source).isPresent())
            .count()
        != 1) {
      throw object
          .position()
          .error(
              "needs exactly one of \"file:\", \"environment:\", \"content:\" and \"external:"
                  + " true\"");
    }
    Optional<Scalar> file = object.scalar("file");
    ByteString data =
        file.isPresent()
            ? file(file.get(), kibibytes << 10)
            : ByteString.copyFromUtf8(
                object
                    .text("content")
                    .orElseGet(() -> variable(object.scalar("environment").orElseThrow())));
    if (data.size() >= kibibytes << 10) {
      throw object.position().error("a %s must be smaller than %d KiB".formatted(noun, kibibytes));
    }
    return data;
  }

  private String variable(Scalar name) {
    String value = ProcessText.variable(project.loader().variablesAt(name.position()), name.text());
    if (value == null) {
      throw name.position().error("the environment has no variable \"%s\"".formatted(name.text()));
    }
    return value;
  }

  private ByteString file(Scalar name, int bytesMax) {
    try (InputStream in = project.loader().shared().inputs.open(Path.of(name.text()))) {
      return ByteString.copyFrom(in.readNBytes(bytesMax));
    } catch (NoSuchFileException e) {
      throw name.position().error("open " + e.getFile() + ": no such file or directory");
    } catch (AccessDeniedException e) {
      throw name.position().error("open " + e.getFile() + ": permission denied");
    } catch (IOException e) {
      throw name.position().error("cannot read " + name.text() + ": " + Reason.of(e));
    }
  }
}
