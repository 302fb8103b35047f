package dev.swarm.cli.e2e.differential;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.e2e.lab.Concurrently;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.DockerApi;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A swarm of two nodes, and a laptop with the registry and the reference's engine. */
final class DifferentialLab implements AutoCloseable {
  /** Each entrypoint has the service's name from the file. A task's name may be a derived one. */
  private static final String SERVICE_NAME = "/Config/Entrypoint/3";

  private final TestEnvironment environment = TestEnvironment.open("compose-differential");
  private final Host laptop = environment.host("laptop");
  private final Host manager = environment.host("manager0");
  private final Host worker = environment.host("worker0");
  private final ImageRegistry registry = new ImageRegistry(laptop);
  private final Path credential = laptop.disk().resolve("admin.pem");
  private final Map<Host, DockerApi> engines = new HashMap<>();

  void start() throws IOException {
    for (Host host : List.of(laptop, manager, worker)) {
      mountTmpfs(host, hostPaths());
      // Syncing the disk and firewall rules slow each container's start.
      mountTmpfs(host, host.disk().resolve("engine"));
      host.engine().with("--ip6tables=false");
      host.engine().with("--insecure-registry=" + registry.address());
      host.engine().with("--insecure-registry=" + registry.privateAddress());
      engines.put(host, new DockerApi(host.engine().url()));
    }
    Concurrently.run(
        () -> {
          laptop.engine().with("--iptables=false").start();
          registry.start();
        },
        () -> {
          SwarmSetup.start(manager, worker);
          manager.swarm("user", "enable").ok();
          manager.swarm("user", "create", "admin", "--role=admin", "--output=" + credential).ok();
        });
    Concurrently.forEach(engines.keySet(), registry::buildUnpublished);
  }

  private static void mountTmpfs(Host host, Path directory) throws IOException {
    host.run(
            "mount",
            "-t",
            "tmpfs",
            "-o",
            "mode=755",
            "tmpfs",
            Files.createDirectories(directory).toString())
        .ok();
  }

  Host laptop() {
    return laptop;
  }

  List<Host> nodes() {
    return List.of(manager, worker);
  }

  ImageRegistry registry() {
    return registry;
  }

  Path logDirectory() {
    return environment.logDirectory();
  }

  /** Returns a directory in which each host has its own files. */
  Path hostPaths() {
    return environment.directory().resolve("srv");
  }

  /** Returns the command that reaches the swarm from a host. */
  List<String> swarm(Host client) {
    return List.of(
        DaemonProcess.program().toString(),
        client.equals(manager) ? "--host=" + manager.daemon().url() : "--credential=" + credential);
  }

  /** Returns a project's running containers and tasks on a host. */
  List<Container> containers(Host host, String project) {
    Pattern form = Pattern.compile("/" + project + "[_-].+?[.-](\\d+)(?:\\.\\w+)?");
    List<Container> containers = new ArrayList<>();
    DockerApi engine = Objects.requireNonNull(engines.get(host));
    try {
      for (JsonNode listed : engine.get("/containers/json")) {
        Matcher name = form.matcher(listed.at("/Names/0").asText());
        if (!name.matches()) {
          continue;
        }
        String id = listed.path("Id").asText();
        engine
            .find("/containers/" + id + "/json")
            .filter(details -> details.at("/State/Status").asText().equals("running"))
            .map(details ->
                new Container(
                    host,
                    id,
                    details.at("/State/Pid").asLong(),
                    details.at(SERVICE_NAME).asText(),
                    Integer.parseInt(name.group(1)),
                    details.at("/State/Health/Status").asText()))
            .ifPresent(containers::add);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return containers;
  }

  @Override
  public void close() throws IOException {
    environment.close();
    for (DockerApi engine : engines.values()) {
      engine.close();
    }
  }
}
