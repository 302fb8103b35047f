package dev.swarm.cli.e2e.lab;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Debian's kernel in QEMU, for tests of features that this machine's kernel may lack. The guest is
 * emulated, has no network device, and contains only BusyBox and the data plane's tools.
 */
public final class VirtualMachine implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(4);

  private final Path directory;
  private final Process qemu;
  private final Thread atExit = new Thread(this::stop);

  /**
   * Boots the guest.
   *
   * @param name of the directory that receives the console log
   */
  public VirtualMachine(String name) throws IOException {
    Path records = Path.of(System.getProperty("swarm.e2e.records", "target/e2e")).toAbsolutePath();
    Path console = Files.createDirectories(records.resolve(name)).resolve("console.log");
    Files.deleteIfExists(console);
    directory = Files.createTempDirectory("swarm-guest-");
    for (String script : List.of("guest-image.sh", "guest-init.sh", "guest-exec.sh")) {
      try (InputStream text = VirtualMachine.class.getResourceAsStream(script)) {
        Files.copy(Objects.requireNonNull(text), directory.resolve(script));
      }
    }
    String cache = records.resolveSibling("guest-kernel").toString();
    ExternalCommands.run(List.of("bash", file("guest-image.sh"), cache, file("")), Map.of(), LIMIT)
        .ok();
    ExternalCommands.run(List.of("mkfifo", file("port.in"), file("port.out"))).ok();
    qemu = ExternalCommands.start(qemuCommand(), Map.of(), console);
    Runtime.getRuntime().addShutdownHook(atExit);
    Poller.await(
        "the guest has booted", LIMIT, () -> Files.readString(console).contains("guest is ready"));
  }

  private List<String> qemuCommand() {
    String options =
        "qemu-system-x86_64 -accel tcg -m 768 -nodefaults -nic none -display none -no-reboot"
            + " -serial stdio -device virtio-serial -device virtserialport,nr=1,chardev=port";
    List<String> command = new ArrayList<>(List.of(options.split(" ", -1)));
    command.addAll(List.of("-chardev", "pipe,id=port,path=" + file("port")));
    command.addAll(List.of("-kernel", file("vmlinuz"), "-initrd", file("initrd"), "-append"));
    // On a busy machine, the kernel's timer check can fail and cause a panic.
    command.add("console=ttyS0 quiet panic=-1 no_timer_check mitigations=off cryptomgr.notests");
    return command;
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  public List<String> prefix() {
    return List.of("bash", file("guest-exec.sh"));
  }

  /** Runs a Bash script in the guest. The script stops at the first failure. */
  public CommandResult run(String script) {
    List<String> command = new ArrayList<>(prefix());
    command.addAll(List.of("bash", "-ec", script));
    return ExternalCommands.run(command);
  }

  private void stop() {
    qemu.destroyForcibly().onExit().join();
    ExternalCommands.run(List.of("rm", "-rf", directory.toString()));
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(atExit);
    stop();
  }
}
