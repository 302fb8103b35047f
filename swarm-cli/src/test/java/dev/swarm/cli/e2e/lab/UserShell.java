package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;

/** Runs scripts in a directory of a node, with {@code swarm} and {@code docker} set up for it. */
public record UserShell(Host node, Path directory) {
  public CommandResult run(String script) {
    CommandResult result =
        node.run(
            "env",
            "-C",
            directory.toString(),
            "HOME=" + node.disk(),
            "PATH=" + DaemonProcess.program().getParent() + ":" + System.getenv("PATH"),
            "SWARM_HOST=" + node.daemon().url(),
            "DOCKER_HOST=" + node.engine().url(),
            "sh",
            "-ec",
            script);
    node.lab().journal().ran(result);
    return result;
  }

  /** Asserts a script's exit code, and a part of its output. */
  public void expect(int code, String text, String script) {
    CommandResult result = run(script);
    assertTrue(
        result.code() == code && (result.out() + result.err()).contains(text), result::toString);
  }
}
