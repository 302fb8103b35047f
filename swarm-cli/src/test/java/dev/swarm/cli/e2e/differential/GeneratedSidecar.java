package dev.swarm.cli.e2e.differential;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Two more services of a generated project: an owner with a fixed address and lifecycle hooks, and
 * its sidecar. The other services' random steps leave both alone, because Docker Compose does not
 * repair a sidecar after its owner's crash.
 */
final class GeneratedSidecar {
  static final String OWNER = "vpn";
  static final String SIDECAR = "client";

  /** Each start of a container has a new {@code /dev}, so this file shows one start's hooks. */
  static final String HOOK_LOG = "/dev/hooks";

  /**
   * The {@code pre_stop} hook copies this file to a volume. Without the file, it does nothing, so
   * the two programs need not stop the owner equally often.
   */
  static final String LAST_WORDS = "/dev/last-words";

  /** The sidecar's replacement for {@code /dev/shm}, which comes with a shared IPC namespace. */
  static final String SIDECAR_STATE = "/dev/sidecar";

  static final String VOLUME = "lent";

  private static final String LOG_HOOK =
      "echo \"hook $$0 as $$(id -u) in $$PWD with $$HOOK\" >>%1$s; chmod 666 %1$s 2>/dev/null; true"
          .formatted(HOOK_LOG);

  /** Any six consecutive seeds have all of these. */
  private static final List<List<String>> SHARED_KEYS =
      List.of(
          List.of("network_mode"),
          List.of("network_mode", "volumes_from"),
          List.of("network_mode", "pid", "ipc", "volumes_from"),
          List.of("pid", "volumes_from"),
          List.of("network_mode", "ipc"),
          List.of("volumes_from"));

  private final String prefix;
  private final List<String> sharedKeys;
  private final String hookValue;
  private int ownerRevision;
  private int sidecarRevision;

  GeneratedSidecar(long seed, Random random) {
    prefix = "10.213.%d.".formatted(Math.floorMod(seed, 256));
    sharedKeys = SHARED_KEYS.get(Math.floorMod(seed, SHARED_KEYS.size()));
    hookValue = new GeneratedStrings(random).value();
  }

  String address() {
    return prefix + "100";
  }

  Set<String> hostNames() {
    return Set.of(OWNER, SIDECAR, address());
  }

  /** Returns the settings of the network that has the owner's address. */
  Map<String, Object> network() {
    return Map.of("ipam", Map.of("config", List.of(Map.of("subnet", prefix + "0/24"))));
  }

  /** Whether the sidecar joins a namespace, and so must be replaced with its owner. */
  boolean joinsOwner() {
    return !sharedKeys.equals(List.of("volumes_from"));
  }

  void changeOwner() {
    ownerRevision++;
  }

  void changeSidecar() {
    sidecarRevision++;
  }

  /** Returns the two services, which run the same {@code program} as the others. */
  Map<String, Map<String, Object>> services(String program) {
    return Map.of(OWNER, owner(program), SIDECAR, sidecar(program));
  }

  private Map<String, Object> owner(String program) {
    Map<String, Object> service = service(OWNER, program, ownerRevision);
    service.put("restart", "always");
    service.put("networks", Map.of("default", Map.of("ipv4_address", address())));
    service.put(
        "volumes",
        List.of(VOLUME + ":/named", "/cache", "./my settings.ini:/etc/my settings.ini:ro"));
    service.put(
        "post_start",
        List.of(
            Map.of("command", List.of("sh", "-c", LOG_HOOK, "first")),
            Map.of(
                "command",
                List.of("sh", "-c", LOG_HOOK, "second"),
                "user",
                "1000",
                "working_dir",
                "/tmp",
                "environment",
                Map.of("HOOK", hookValue))));
    String saveLastWords = "[ ! -e %1$s ] || cat %1$s >>/named/stopped".formatted(LAST_WORDS);
    service.put("pre_stop", List.of(Map.of("command", List.of("sh", "-c", saveLastWords))));
    return service;
  }

  private Map<String, Object> sidecar(String program) {
    String own =
        "mkdir %s\n%s".formatted(SIDECAR_STATE, program.replace("/dev/shm", SIDECAR_STATE));
    if (sharedKeys.contains("network_mode")) {
      own = own.replace("-p 8000", "-p 8001");
    }
    Map<String, Object> service = service(SIDECAR, own, sidecarRevision);
    // volumes_from has no ":ro", because Docker Compose ignores that mode.
    for (String key : sharedKeys) {
      service.put(key, key.equals("volumes_from") ? List.of(OWNER) : "service:" + OWNER);
    }
    return service;
  }

  private Map<String, Object> service(String name, String program, int revision) {
    Map<String, Object> service = new TreeMap<>();
    service.put("image", "${REGISTRY}/" + ImageRegistry.UNPUBLISHED);
    service.put("init", true);
    service.put("entrypoint", List.of("sh", "-c", program, name));
    service.put("environment", Map.of("REVISION", revision));
    if (name.equals(OWNER) && sharedKeys.contains("ipc")) {
      service.put("ipc", "shareable");
    }
    return service;
  }
}
