package dev.swarm.cli.e2e.stories;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A host that builds images with its own engine, and reaches a swarm as a remote user. */
record ImageBuilder(Host host, Path credential) {
  static final String CONTAINERD_STORE = "--feature=containerd-snapshotter=true";

  /** Lets users connect, and returns the credential file of a new deployer of {@code stack}. */
  static Path deployer(Host manager, String stack) {
    Path file = manager.disk().resolve(stack + ".pem");
    Poller.await(
        "users may connect", SwarmDriver.LIMIT, () -> manager.swarm("user", "enable").succeeded());
    manager
        .swarm("user", "create", stack, "--role=deployer", "--stack=" + stack, "--output=" + file)
        .ok();
    return file;
  }

  /** Builds {@code image} from {@code base} and one layer, which {@code script} writes. */
  void build(String image, String base, String script) {
    host.docker("run", "--name=build", "--network=none", base, "sh", "-c", script).ok();
    host.docker("commit", "build", image).ok();
    host.docker("rm", "build").ok();
  }

  CommandResult swarm(String words) {
    return swarmOn(host, words);
  }

  /** Runs the client in the network of {@code machine}, as a development container does. */
  CommandResult swarmOn(Host machine, String words) {
    CommandResult result =
        machine.run(
            Stream.concat(
                    Stream.of(
                        "env",
                        "DOCKER_HOST=" + host.engine().url(),
                        "SWARM_CREDENTIAL=" + credential,
                        DaemonProcess.program().toString()),
                    Stream.of(words.split(" ")))
                .toArray(String[]::new));
    host.lab().journal().ran(result);
    return result;
  }
}
