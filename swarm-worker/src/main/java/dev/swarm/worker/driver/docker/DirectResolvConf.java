package dev.swarm.worker.driver.docker;

import dev.swarm.core.network.dns.ContainerDns;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.worker.driver.secret.FileMount;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Task;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets a task that has only internal networks send its DNS queries straight to this daemon. With
 * the fix for CVE-2024-29018, an older engine's resolver forwards no query of a container without a
 * gateway, so the task would resolve no service name. Blocks.
 */
record DirectResolvConf(SecretMountPreparer files) {
  private static final String PATH = "/etc/resolv.conf";
  private static final int ENGINE_FORWARDS_SINCE = 27;

  /** Returns {@code mounts}, and a new {@code resolv.conf} if the task needs one. */
  List<FileMount> addTo(List<FileMount> mounts, Task task, List<ContainerNetwork> attachments) {
    List<Ipv4> resolvers =
        attachments.stream().flatMap(attachment -> attachment.resolver().stream()).toList();
    ContainerSpec spec = task.getSpec().getContainer();
    if (resolvers.isEmpty() || hasGateway(task) || hasOwnFile(spec, mounts) || !suitsEngine()) {
      return mounts;
    }
    List<FileMount> all = new ArrayList<>(mounts);
    all.add(files.writeAnother(task, mounts, PATH, content(resolvers, spec.getDnsConfig())));
    return all;
  }

  private static boolean hasGateway(Task task) {
    return task.getNetworksList().stream()
        .anyMatch(attachment -> !attachment.getNetwork().getSpec().getInternal());
  }

  private static boolean hasOwnFile(ContainerSpec spec, List<FileMount> files) {
    return files.stream().anyMatch(file -> file.target().equals(PATH))
        || spec.getMountsList().stream().anyMatch(mount -> mount.getTarget().equals(PATH));
  }

  /** Under SELinux, the container could not read the file, because that lacks its label. */
  private boolean suitsEngine() {
    EngineSettings engine = files.api().settings();
    return EngineDescriptionMapper.major(engine.version()) < ENGINE_FORWARDS_SINCE
        && !EngineDescriptionMapper.hasSecurityOption(engine.info(), "selinux");
  }

  private static String content(List<Ipv4> resolvers, ContainerSpec.DNSConfig own) {
    ContainerDns dns = ContainerDns.of(resolvers, own.getOptionsList());
    List<String> lines = new ArrayList<>();
    dns.servers().forEach(server -> lines.add("nameserver " + server));
    if (own.getSearchCount() > 0) {
      lines.add("search " + String.join(" ", own.getSearchList()));
    }
    lines.add("options " + String.join(" ", dns.options()));
    return String.join("\n", lines) + "\n";
  }
}
