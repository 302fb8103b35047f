package dev.swarm.cli.client.command.compose;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.compose.YamlValue.Mapping;
import dev.swarm.cli.client.command.compose.YamlValue.Scalar;
import dev.swarm.cli.client.command.secret.SecretOrConfigKind;
import dev.swarm.cli.client.command.spec.JsonFieldEditor;
import dev.swarm.cli.http.Json;
import dev.swarm.core.deploy.StackNamespace;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Builds the Engine API's requests for the networks, secrets and configs of a stack. */
public final class StackResourceRequestBuilder {
  /** The network for services that list no networks. */
  static final String DEFAULT_NETWORK = "default";

  private final ComposeProject composeProject;
  private final StackNamespace stackNamespace;

  public StackResourceRequestBuilder(ComposeProject composeProject, StackNamespace stackNamespace) {
    this.composeProject = composeProject;
    this.stackNamespace = stackNamespace;
  }

  /** Returns the create requests for the non-external networks that services use. */
  public List<ObjectNode> networks() {
    List<ObjectNode> requests = new ArrayList<>();
    usedNetworks()
        .forEach(
            (name, network) -> {
              if (!network.on("external")) {
                requests.add(network(stackNamespace.resolve(name, network), network));
              }
            });
    return requests;
  }

  /** Returns the names of the external networks that services use, which must already exist. */
  public List<String> externalNetworks() {
    List<String> names = new ArrayList<>();
    usedNetworks()
        .forEach(
            (name, network) -> {
              if (network.on("external")) {
                names.add(stackNamespace.resolve(name, network));
              }
            });
    return names;
  }

  private Map<String, Mapping> usedNetworks() {
    Set<String> names = new LinkedHashSet<>();
    for (YamlValue service : composeProject.services().entries().values()) {
      if (ComposeProcessSpecConverter.isProcess((Mapping) service)) {
        continue;
      }
      Set<String> own = ((Mapping) service).child("networks").entries().keySet();
      names.addAll(own.isEmpty() ? Set.of(DEFAULT_NETWORK) : own);
    }
    Map<String, Mapping> used = new LinkedHashMap<>();
    Mapping declared = composeProject.tree().child("networks");
    names.forEach(name -> used.put(name, declared.child(name)));
    return used;
  }

  private ObjectNode network(String name, Mapping network) {
    ObjectNode request = Json.object().put("Name", name).put("CheckDuplicate", true);
    request.put("Driver", network.text("driver").orElse("overlay"));
    JsonFieldEditor.setMap(request, "Options", network.map("driver_opts"));
    request.put("Internal", network.on("internal")).put("Attachable", network.on("attachable"));
    if (network.get("enable_ipv4").isPresent()) {
      request.put("EnableIPv4", network.on("enable_ipv4"));
    }
    if (network.get("enable_ipv6").isPresent()) {
      request.put("EnableIPv6", network.on("enable_ipv6"));
    }
    stackNamespace.label(request, network.map("labels"));
    Mapping ipam = network.child("ipam");
    if (!ipam.entries().isEmpty()) {
      ObjectNode node = request.putObject("IPAM");
      ipam.text("driver").ifPresent(driver -> node.put("Driver", driver));
      JsonFieldEditor.setMap(node, "Options", ipam.map("options"));
      JsonFieldEditor.setItems(
          node, "Config", ipam.items("config").stream().map(c -> pool((Mapping) c)).toList());
    }
    return request;
  }

  private static ObjectNode pool(Mapping config) {
    ObjectNode pool = Json.object();
    config.text("subnet").ifPresent(subnet -> pool.put("Subnet", subnet));
    config.text("ip_range").ifPresent(range -> pool.put("IPRange", range));
    config.text("gateway").ifPresent(gateway -> pool.put("Gateway", gateway));
    JsonFieldEditor.setMap(pool, "AuxiliaryAddresses", config.map("aux_addresses"));
    return pool;
  }

  /** Returns the create requests for the non-external secrets, including their data. */
  public List<ObjectNode> secrets() throws IOException {
    return stored("secrets", SecretOrConfigKind.SECRET);
  }

  /** Returns the create requests for the non-external configs, including their data. */
  public List<ObjectNode> configs() throws IOException {
    return stored("configs", SecretOrConfigKind.CONFIG);
  }

  private List<ObjectNode> stored(String section, SecretOrConfigKind kind) throws IOException {
    List<ObjectNode> requests = new ArrayList<>();
    Mapping declared = composeProject.tree().child(section);
    for (String name : declared.entries().keySet()) {
      Mapping object = declared.child(name);
      if (!object.on("external")) {
        requests.add(stored(stackNamespace.resolve(name, object), object, kind));
      }
    }
    return requests;
  }

  private ObjectNode stored(String name, Mapping object, SecretOrConfigKind kind)
      throws IOException {
    ObjectNode spec = Json.object().put("Name", name);
    stackNamespace.label(spec, object.map("labels"));
    if (object.get("driver").isPresent()) {
      if (object.get("file").isPresent()) {
        throw object.place().error("\"driver\" and \"file\" conflict; only use \"driver\"");
      }
      ObjectNode driver = spec.putObject("Driver").put("Name", object.text("driver").orElse(""));
      JsonFieldEditor.setMap(driver, "Options", object.map("driver_opts"));
    } else {
      byte[] data = data(object, kind);
      if (data.length >= kind.bytesLimit()) {
        throw object.place().error(kind.tooLarge());
      }
      spec.put("Data", Base64.getEncoder().encodeToString(data));
    }
    object
        .text("template_driver")
        .ifPresent(driver -> spec.putObject("Templating").put("Name", driver));
    return spec;
  }

  private byte[] data(Mapping object, SecretOrConfigKind kind) throws IOException {
    long sources =
        List.of("file", "environment", "content").stream()
            .filter(source -> object.get(source).isPresent())
            .count();
    if (sources != 1) {
      throw object
          .place()
          .error(
              "needs exactly one of \"file:\", \"environment:\", \"content:\" and"
                  + " \"external: true\"");
    }
    if (object.get("content").isPresent()) {
      return object.text("content").orElse("").getBytes(StandardCharsets.UTF_8);
    }
    if (object.get("environment").isPresent()) {
      Scalar name = object.scalar("environment").orElseThrow();
      String value = composeProject.variables().get(name.text());
      if (value == null) {
        throw name.place().error("the environment has no variable " + name.text());
      }
      return value.getBytes(StandardCharsets.UTF_8);
    }
    return file(object.scalar("file").orElseThrow(), kind);
  }

  private byte[] file(Scalar name, SecretOrConfigKind kind) throws IOException {
    try (InputStream in = Files.newInputStream(Path.of(name.text()))) {
      return in.readNBytes(kind.bytesLimit());
    } catch (NoSuchFileException e) {
      throw name.place().error("open " + e.getFile() + ": no such file or directory");
    } catch (AccessDeniedException e) {
      throw name.place().error("open " + e.getFile() + ": permission denied");
    }
  }
}
