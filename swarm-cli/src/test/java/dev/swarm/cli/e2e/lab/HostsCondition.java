package dev.swarm.cli.e2e.lab;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A JUnit condition that requires root, Linux namespaces and a list of installed programs. */
class HostsCondition extends ProgramsCondition {
  private static final List<String> PROGRAMS =
      List.of("dockerd", "docker", "ip", "nsenter", "unshare", "iptables", "faketime", "tcpdump");

  HostsCondition() {
    this(PROGRAMS);
  }

  HostsCondition(List<String> programs) {
    super(programs);
  }

  @Override
  List<String> missing() {
    List<String> missing = new ArrayList<>();
    if (!System.getProperty("user.name", "").equals("root")) {
      missing.add("root");
    }
    missing.addAll(super.missing());
    if (!Files.isExecutable(Path.of("/bin/busybox"))) {
      missing.add("/bin/busybox (busybox-static)");
    }
    if (missing.isEmpty() && !namespaces()) {
      missing.add("permission to create namespaces");
    }
    return missing;
  }

  private static boolean namespaces() {
    return ExternalCommands.run(List.of("unshare", "--mount", "--net", "--pid", "--fork", "true"))
        .succeeded();
  }
}
