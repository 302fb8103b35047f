package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.e2e.lab.UserShell;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A mount that hangs delays only its own task, and the health report names it. */
@NeedsHosts
@FullSuiteOnly
final class HangingMountIT {
  /** A volume plugin whose mounts wait for the file "release". Meanwhile it lists nothing. */
  private static final String PLUGIN =
      """
      import http.server, json, os, socketserver, sys, time
      os.chdir(sys.argv[1])
      names, mounts = set(), []
      class Handler(http.server.BaseHTTPRequestHandler):
          def do_POST(self):
              body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
              name = (json.loads(body or "{}") or {}).get("Name")
              call = self.path.split(".")[-1]
              if call == "Create":
                  names.add(name)
              if call == "Mount":
                  mounts.append(name)
              while call in ("Mount", "List") and mounts and not os.path.exists("release"):
                  time.sleep(0.1)
              reply = {
                  "Implements": ["VolumeDriver"], "Capabilities": {"Scope": "local"},
                  "Mountpoint": os.path.abspath("served"), "Volume": {"Name": name},
                  "Volumes": [{"Name": known} for known in names],
                  "Err": "no such volume" if call == "Get" and name not in names else ""}
              self.wfile.write(b"HTTP/1.0 200 OK\\r\\n\\r\\n" + json.dumps(reply).encode())
      os.makedirs("/run/docker/plugins", exist_ok=True)
      socketserver.ThreadingUnixStreamServer("/run/docker/plugins/slow.sock", Handler).serve_forever()
      """;

  /** A FUSE file system whose server reads no request. */
  private static final String FILE_SERVER =
      """
      exec 3<>/dev/fuse
      mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 server "$1/share"
      until [ -e "$1/release" ]; do sleep 0.1; done
      umount -c -l "$1/share"
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("hanging-mount");
  private final Host node = lab.host("manager0");
  private final Path disk = node.disk();
  private final UserShell shell = new UserShell(node, disk);

  @Test
  void otherServicesAreUpdatedWhileMountsHang() throws IOException {
    node.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1");
    node.engine().of(EngineKind.STOCK); // it sees the host's later mounts
    SwarmDriver swarm = SwarmSetup.start(node);
    Path path = disk.resolve("share/db");
    shell.run("mkdir -p served local " + path + "; swarm network create -d overlay back").ok();
    start("plugin", "/usr/bin/python3", "-c", PLUGIN, disk.toString());
    awaitOutput("ls /run/docker/plugins", "slow.sock");
    String bind = "--mount type=bind,source=%s,target=/files".formatted(path);
    create("web", "");
    create("db", bind + " --mount source=rows,target=/rows");
    List.of("web", "db").forEach(name -> swarm.awaitReplicas(name, 1));

    lab.journal().step("a creation, a start and a host path hang");
    start("file-server", "sh", "-ec", FILE_SERVER, "sh", disk.toString());
    awaitOutput("cat /proc/self/mountinfo", disk + "/share");
    // The engine mounts a volume at the creation only to copy the image's directory.
    create("media", "--mount source=media,target=/tmp,volume-driver=slow");
    create("logs", "--mount source=logs,target=/logs,volume-driver=slow,volume-nocopy");
    create("reader", bind + ",readonly");
    awaitOutput("swarm health", "service media waits for the mount of volume media on node");
    awaitOutput("swarm health", "service logs waits for the mount of volume logs on node");
    awaitOutput("swarm health", "service reader waits for the mount of host path " + path);
    awaitOutput("swarm service ps --no-trunc media", "waiting for the mount of volume media");

    lab.journal().step("another service is updated");
    shell.run("timeout 50 swarm service update --env-add VERSION=2 web").ok();
    assertEquals("2", node.swarm("exec", "web", "sh", "-c", "echo $VERSION").line());

    lab.journal().step("the node still describes itself");
    shell.run("docker run -d --name old -v rows:/rows -v $PWD/local:/l busybox sleep 9999").ok();
    awaitOutput("swarm health", "container old can write volume rows");
    shell.run("docker rm -f old").ok();

    lab.journal().step("a task whose creation hangs is replaced");
    shell.run("swarm service update --detach --yes --mount-rm /tmp media").ok();
    swarm.awaitReplicas("media", 1);

    lab.journal().step("the waiting tasks start when their mounts answer");
    shell.run("touch release").ok();
    List.of("logs", "reader").forEach(name -> swarm.awaitReplicas(name, 1));
    Poller.await(
        "no mount is reported",
        SwarmDriver.LIMIT,
        () -> !shell.run("swarm health").out().contains("mount of"));
  }

  /** The program ends when the host is powered off. */
  private void start(String name, String... command) {
    var _ = node.start(List.of(command), Map.of(), node.log(name));
  }

  private void create(String service, String flags) {
    shell
        .run(
            ("swarm service create --detach --no-resolve-image --init --update-monitor 10ms"
                    + " --network back --name %s %s busybox sleep 9999")
                .formatted(service, flags))
        .ok();
  }

  private void awaitOutput(String script, String text) {
    Poller.await(
        script + " says " + text, SwarmDriver.LIMIT, () -> shell.run(script).out().contains(text));
  }
}
