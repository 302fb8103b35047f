package dev.swarm.cli.e2e.differential;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A small random Compose project, and the edits that its owner makes to it. */
final class GeneratedProject {
  /** Each engine has this image, which declares a volume with a file in it. */
  static final String IMAGE_WITH_VOLUME = "with-volume";

  static final List<String> NAMES = List.of("web", "my-app", "db_1", "2fa", "Admin", "worker");

  /** Every path that a mount or an image's volume can have. */
  static final List<String> TARGETS =
      List.of(
          "/data",
          "/code",
          "/sub",
          "/conf",
          "/app.db",
          "/etc/my settings.ini",
          "/named",
          "/cache",
          "/uploads",
          "/built",
          "/project",
          "/run/secrets",
          "/motd",
          "/scratch");

  /** The local files that may be edited. The others are in directories that hold data. */
  static final List<String> EDITABLE =
      List.of(
          "code/main.py",
          "code/run me.sh",
          "code/sub/a",
          "code/lib/deep/b",
          "code/.hidden",
          "code/data/x",
          "conf/site.conf",
          "conf/d/extra.conf",
          "app.db",
          "my settings.ini",
          "build/version",
          "password");

  private static final List<String> MOUNTS =
      List.of(
          "./data:/data",
          "./data/:/data:ro",
          "./code:/code",
          "./code:/code:ro",
          "./code/sub:/sub",
          "./conf:/conf:ro",
          "./conf:/conf",
          "./app.db:/app.db",
          "./my settings.ini:/etc/my settings.ini:ro",
          "named:/named",
          "named:/named:ro",
          "named:/uploads",
          "./data:/uploads",
          "/cache",
          "/code/node_modules",
          ".:/project");

  private static final List<String> VALUES =
      List.of(
          "plain",
          "",
          "two  words ",
          "a=b=c",
          "it's \"quoted\"",
          "$$HOME",
          "${FROM_ENV_FILE}",
          "${UNSET:-de fault}",
          "{{.Task.ID}}",
          "back\\slash",
          "line\nbreak",
          "#hash",
          "-x",
          "1.10",
          "true",
          "*",
          "100%",
          "gr\u00fc\u00df");

  /** Records how it was started, serves its name, and exits on request. */
  private static final String PROGRAM =
      "rm -f /dev/shm/*; { printf '[%s]' \"$$@\"; id -u; pwd; env | grep -v ^HOSTNAME= | sort; }"
          + " >/dev/shm/start; cat /proc/sys/kernel/random/uuid >/dev/shm/boot; echo $$0"
          + " >/dev/shm/who; httpd -p 8000 -h /dev/shm; while [ ! -e /dev/shm/crash ]; do usleep"
          + " 300000; done; exit 3";

  private final Random random;
  private final Map<String, Map<String, Object>> services = new LinkedHashMap<>();
  private Optional<String> node = Optional.empty();

  GeneratedProject(Random random) {
    this.random = random;
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      addService();
    }
  }

  <T> T any(Collection<T> values) {
    return List.copyOf(values).get(random.nextInt(values.size()));
  }

  boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  Set<String> services() {
    return services.keySet();
  }

  private Map<String, Object> service(String name) {
    return Objects.requireNonNull(services.get(name));
  }

  private String unusedName() {
    return any(NAMES.stream().filter(name -> !services.containsKey(name)).toList());
  }

  private String addService() {
    String name = unusedName();
    Map<String, Object> service = new LinkedHashMap<>();
    switch (random.nextInt(4)) {
      case 0 -> service.put("image", IMAGE_WITH_VOLUME);
      case 1 -> service.put("build", "build");
      default -> service.put("image", "busybox");
    }
    service.put("init", true);
    service.put("restart", any(List.of("no", "no", "always", "unless-stopped", "on-failure")));
    service.put("environment", Map.of("A", any(VALUES), "b.c", any(VALUES)));
    service.put("command", List.of(any(VALUES), any(VALUES)));
    Map<String, Object> optional = new LinkedHashMap<>();
    optional.put("working_dir", any(List.of("/tmp", "/new dir")));
    optional.put("user", "1000:1000");
    optional.put("env_file", "more.env");
    optional.put("tmpfs", any(List.of("/scratch", "/scratch:rw,noexec,nosuid,size=1m")));
    optional.put("secrets", List.of("password"));
    optional.put("configs", List.of("motd"));
    optional.put("dns", "${UNSET:-}");
    optional.put(
        "networks",
        any(
            List.of(
                List.of("back"),
                List.of("default", "back"),
                Map.of("default", Map.of("aliases", List.of(name + ".alias"))))));
    optional.put("extra_hosts", List.of("pinned:127.0.0.1"));
    optional.put(
        "healthcheck",
        Map.of(
            "test",
            "test ! -e /dev/shm/busy",
            "interval",
            "1s",
            "retries",
            3,
            "start_period",
            "60s"));
    optional.forEach(
        (key, value) -> {
          if (oneIn(key.equals("healthcheck") ? 2 : 5)) {
            service.put(key, value);
          }
        });
    if (!services.isEmpty() && oneIn(3)) {
      service.put("depends_on", List.of(any(services.keySet())));
    }
    services.put(name, service);
    for (int left = 1 + random.nextInt(4); left > 0; left--) {
      addMount(name);
    }
    return name;
  }

  /** Returns each mount after its service's name and a space. */
  Set<String> mounts() {
    return services().stream()
        .flatMap(name -> mounts(name).stream().map(mount -> name + " " + mount))
        .collect(Collectors.toSet());
  }

  private List<String> mounts(String name) {
    return ((List<?>) service(name).getOrDefault("volumes", List.of()))
        .stream().map(String::valueOf).toList();
  }

  private static String target(String mount) {
    return mount.contains(":") ? mount.split(":", -1)[1] : mount;
  }

  private String addMount(String name) {
    String mount = any(MOUNTS);
    List<String> mounts = new ArrayList<>(mounts(name));
    // The engine cannot create a mount point in a read-only mount.
    boolean impossible =
        Stream.concat(mounts.stream(), Stream.of(mount))
                .filter(Set.of("./code:/code:ro", "/code/node_modules")::contains)
                .distinct()
                .count()
            == 2;
    if (!impossible
        && mounts.stream().noneMatch(old -> target(old).equals(target(mount)))
        && (replicas(name) == 1 || !mount.contains("app.db"))) {
      mounts.add(mount);
    }
    service(name).put("volumes", mounts);
    return mount;
  }

  private int replicas(String name) {
    return (int) service(name).getOrDefault("scale", 1);
  }

  boolean keepsRunningWhileUnhealthy(String name) {
    return services.containsKey(name)
        && service(name).containsKey("healthcheck")
        && "no".equals(service(name).get("restart"));
  }

  /** Changes the Compose file, and describes the change. */
  String edit() {
    String name = any(services.keySet());
    Map<String, Object> service = service(name);
    switch (random.nextInt(12)) {
      case 0, 1, 2 -> service.put("environment", Map.of("A", any(VALUES), "NEW", any(VALUES)));
      case 3 -> service.put("command", List.of(any(VALUES)));
      case 4, 5 -> {
        return "mount " + addMount(name) + " in " + name;
      }
      case 6 -> {
        List<String> mounts = new ArrayList<>(mounts(name));
        String removed =
            mounts.isEmpty() ? "nothing" : mounts.remove(random.nextInt(mounts.size()));
        service.put("volumes", mounts);
        return "unmount " + removed + " in " + name;
      }
      case 7 -> {
        // Replicas on several nodes cannot share a file.
        boolean hasFile = mounts(name).stream().anyMatch(mount -> mount.contains("app.db"));
        service.put("scale", hasFile ? 1 : 3 - replicas(name));
      }
      case 8 -> {
        String next = unusedName();
        remove(name);
        services.put(next, service);
        return "rename " + name + " to " + next;
      }
      case 9 -> {
        if (services.size() < 3) {
          return "add " + addService();
        }
        remove(name);
        return "remove " + name;
      }
      default -> {
        node = Optional.of(any(List.of("manager", "worker")));
        return "move everything to the " + node.get();
      }
    }
    return "change " + name;
  }

  private void remove(String name) {
    services.remove(name);
    services.values().forEach(other -> other.remove("depends_on", List.of(name)));
  }

  /** Returns the Compose file. JSON is YAML, and needs no decisions about quotes. */
  String text() {
    Map<String, Object> all = new LinkedHashMap<>();
    services.forEach(
        (name, given) -> {
          Map<String, Object> service = new TreeMap<>(given);
          if (given.containsKey("build") && name.equals("Admin")) {
            service.put(
                "image",
                "${COMPOSE_PROJECT_NAME}-admin"); // Docker Compose would derive an invalid name
          }
          service.put("entrypoint", List.of("sh", "-c", PROGRAM, name));
          if (given.get("healthcheck") instanceof Map<?, ?> check) {
            Map<Object, Object> own = new TreeMap<>(check);
            own.put(
                "test",
                check.get("test")
                    + " && timeout 5 wget -qO /dev/null http://"
                    + name
                    + ":8000/who");
            service.put("healthcheck", own);
          }
          service.put(
              "deploy",
              Map.of(
                  "update_config",
                  Map.of("monitor", "200ms"),
                  "placement",
                  Map.of(
                      "constraints",
                      node.map(role -> List.of("node.role==" + role)).orElse(List.of()))));
          all.put(name, service);
        });
    try {
      return JsonMapper.builder()
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .build()
          .writerWithDefaultPrettyPrinter()
          .writeValueAsString(
              Map.of(
                  "services",
                  all,
                  "volumes",
                  Map.of("named", Map.of()),
                  "networks",
                  Map.of("back", Map.of()),
                  "secrets",
                  Map.of("password", Map.of("file", "password")),
                  "configs",
                  Map.of("motd", Map.of("file", "conf/site.conf"))));
    } catch (JsonProcessingException e) {
      throw new AssertionError(e);
    }
  }
}
