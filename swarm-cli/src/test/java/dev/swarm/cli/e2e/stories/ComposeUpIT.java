package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.ImageStore;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Deploys Compose projects from a host outside the swarm, without a registry. */
@NeedsHosts
@NeedsRealPrograms
@NeedsDockerCompose
final class ComposeUpIT {
  private static final String SHOP =
      """
      == compose.yaml
      services:
        proxy:
          image: nginx:stable
          restart: always
          ports: ["8080:80"]
          volumes: ["./nginx.conf:/etc/nginx/conf.d/default.conf:ro"]
          depends_on: [app]
        app:
          build: app
          container_name: backend
          init: true
          environment: {GREETING: $GREETING}
          depends_on: {migrate: {condition: service_completed_successfully}}
          deploy: {placement: {constraints: [node.labels.db != true]}}
        migrate:
          image: postgres:15
          command: psql -h db -U postgres -v ON_ERROR_STOP=1 -f /sql/1.sql
          environment: {PGPASSWORD: $PASSWORD}
          volumes: ["./sql:/sql:ro"]
          depends_on: {db: {condition: service_healthy}}
        db:
          image: postgres:15
          restart: unless-stopped
          environment: {POSTGRES_PASSWORD_FILE: /run/secrets/password}
          secrets: [password]
          volumes: ["./data:/var/lib/postgresql/data"]
          healthcheck: {test: pg_isready -h 127.0.0.1, interval: 1s, retries: 60}
          deploy: {placement: {constraints: [node.labels.db == true]}}
      secrets: {password: {environment: PASSWORD}}
      == .env
      PASSWORD='pa$$ word'
      GREETING="hello {{you}}" # a comment
      == nginx.conf
      server { listen 80; location / { proxy_pass http://backend; } }
      == sql/1.sql
      create table if not exists orders (id int);
      == app/Dockerfile
      FROM busybox
      COPY run.sh /
      CMD ["sh", "/run.sh"]
      == app/run.sh
      echo "v1 $GREETING" >/www/index.html; exec httpd -f -h /www
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("compose-up");
  private final Host manager = lab.host("manager0");
  private final Host laptop = lab.host("laptop");
  private final Path project = laptop.disk().resolve("shop");

  @Test
  @FullSuiteOnly
  void projectIsDeployedEditedAndRolledBackAfterANodeIsLost() throws IOException {
    List<Host> workers = List.of(lab.host("worker0"), lab.host("worker1"));
    SwarmDriver swarm = start(workers);
    List<Host> nodes = List.of(manager, workers.get(0), workers.get(1));
    RealImages.nginx("nginx:stable", "", nodes);
    RealImages.postgres("postgres:15", nodes);
    manager.swarm("node", "update", "--label-add=db=true", manager.name()).ok();
    ComposeFixture.write(project, SHOP);
    laptop.run("install", "-d", "-o999", "-m700", project + "/data").ok();

    lab.journal().step("plan and deploy");
    expect(2, "./data: volume shop_dir-data, new and empty", up("admin", "--dry-run"));
    up("admin").ok();
    awaitPage("v1");
    sql("insert into orders values (7)");

    lab.journal().step("a second up restarts nothing");
    List<String> before = runningTasks();
    assertEquals(3, before.size());
    expect(0, "./data: volume shop_dir-data, exists on manager0", up("admin", "--dry-run"));
    up("deployer").ok();
    assertEquals(before, runningTasks());

    lab.journal().step("edit the code");
    Path code = project.resolve("app/run.sh");
    Files.writeString(code, Files.readString(code).replace("v1", "v2"));
    up("deployer").ok();
    awaitPage("v2");
    assertEquals(2, runningTasks().stream().filter(before::contains).count());

    lab.journal().step("lose the application's node and the client");
    Host lost =
        workers.stream().filter(node -> swarm.count("shop_app", node) > 0).findAny().orElseThrow();
    laptop.powerOff();
    lost.powerOff();
    awaitPage("v2");

    lab.journal().step("roll back");
    manager.swarm("stack", "rollback", "shop").ok();
    awaitPage("v1");
    assertEquals("7", sql("select id from orders"));
  }

  @Test
  void projectOfDockerComposeKeepsItsDataAndDownKeepsVolumesUnlessAsked() throws IOException {
    Host old = lab.host("worker0");
    List.of(laptop, manager, old).forEach(host -> host.engine().with(ImageStore.CONTAINERD));
    start(List.of(old));
    ComposeFixture.write(
        project,
        """
        == compose.yaml
        services:
          web:
            image: busybox
            init: true
            command: sh -c 'echo run >>/named/runs; echo run >>/data/runs; sleep 600'
            volumes: ["named:/named", "./data:/data", "./www:/www:ro", "./large:/large:ro"]
            deploy: {update_config: {monitor: 1s}}
        volumes: {named: {}}
        == www/empty
        == www/sub/page
        one
        == large/blob
        """
            + "x".repeat(2 << 20));
    // A builder other than the engine's keeps an image to itself, unless it gets --load.
    Path docker =
        ComposeFixture.write(
                laptop.disk(),
                """
                == bin/docker
                #!/bin/sh
                case "$*" in
                  "build --help") echo "  --load  Shorthand"; exit ;;
                  "build --load "*) shift 2; set -- build "$@" ;;
                  "build "*) exit ;;
                esac
                PATH=${PATH#*:} exec docker "$@"
                """)
            .resolve("bin/docker");
    assertTrue(docker.toFile().setExecutable(true));
    dockerCompose(old, "up", "--detach");
    expect(1, "still runs container shop-web-1 on node worker0", up("admin"));
    dockerCompose(old, "down");
    up("deployer").ok();
    assertEquals(
        "run run run run empty sub one blob",
        inWeb(
            "cat /named/runs /data/runs /www/empty; ls /www; cat /www/sub/page; ls /large; ! touch"
                + " /www/new"));

    lab.journal().step("edits are sent, unless a task wrote the file too");
    ComposeFixture.write(project, "== www/sub/page\ntwo\n== data/runs\nlocal\n== data/new\nnew\n");
    expect(1, "./data/runs changed both here and in volume", up("deployer"));
    expect(0, "web: updated (", up("deployer", "--skip=data/runs"));
    assertEquals("two run run run new", inWeb("cat /www/sub/page /data/runs /data/new"));
    assertEquals("web: not updated (keeps its own version of ./data)\n", up("deployer").ok());

    lab.journal().step("Docker Compose's other commands");
    CommandResult job =
        compose("deployer", "run", "--rm", "web", "sh", "-c", "cat /data/new; exit 7");
    assertEquals("7 new\n", job.code() + " " + job.out());
    String binary =
        "$0 --credential=$1 compose run --rm web busybox printf '\\377\\n\\nx' | od -An -tx1";
    assertEquals(
        "ff 0a 0a 78",
        inProject(
                laptop,
                List.of("sh", "-c", binary),
                DaemonProcess.program().toString(),
                credential("deployer").toString())
            .ok()
            .strip());
    compose("deployer", "cp", "www", "web:/named/copy").ok();
    compose("deployer", "cp", "web:/named/copy/sub", "fetched").ok();
    assertEquals("two\n", Files.readString(project.resolve("fetched/page")));
    assertEquals("new\n", compose("deployer", "exec", "-i=false", "web", "cat", "/data/new").ok());
    assertEquals(1, compose("deployer", "ps", "-q", "web").ok().lines().count());
    compose("deployer", "logs", "web").ok();
    compose("deployer", "build").ok();

    lab.journal().step("an override moves the service with its volumes");
    ComposeFixture.write(
        project,
        "== compose.override.yaml\n"
            + "services: {web: {deploy: {placement: {constraints: [node.role==manager]}}}}");
    expect(2, "Volume shop_named: single, on manager0", up("admin", "--move-volumes", "--dry-run"));
    up("admin", "--move-volumes").ok();
    assertEquals(1, manager.engine().tasks().size());
    assertEquals("run run run run", inWeb("cat /named/runs"));
    ComposeFixture.write(project, "== data/new\nnewer\n");
    expect(0, "1 file sent", up("deployer"));

    lab.journal().step("down");
    expect(0, "Keeping volume shop_named on worker0", compose("deployer", "down"));
    expect(0, "Removing volume shop_named on worker0", compose("admin", "down", "-v"));
    assertEquals("shop_dir-data", old.docker("volume", "ls", "-q").line());
    assertEquals("", manager.swarm("config", "ls", "-q").ok());
  }

  @Test
  @FullSuiteOnly
  void anonymousVolumeOfARunningTaskAndASingleFileAreKeptOnAnOldEngine() throws IOException {
    Host old = lab.host("worker0");
    old.engine().of(EngineKind.STOCK);
    start(List.of(old));
    String service =
        "services: {web: {image: busybox, init: true, command: sleep 600, deploy: {update_config:"
            + " {monitor: 1s}}, volumes: [/cache";
    ComposeFixture.write(project, "== compose.yaml\n" + service + "]}}\n== app.db\nlocal\n");
    manager.swarm("node", "update", "--availability=pause", manager.name()).ok();
    manager
        .swarm("stack", "deploy", "--resolve-image=never", "-c", project + "/compose.yaml", "shop")
        .ok();
    manager.swarm("node", "update", "--availability=active", manager.name()).ok();
    inWeb("echo first >/cache/a");
    ComposeFixture.write(project, "== compose.yaml\n" + service + ", './app.db:/app.db']}}");
    expect(0, "each replica keeps /cache", up("admin", "--send=app.db"));
    inWeb("echo task >>/app.db");
    up("admin", "--force-recreate").ok();
    assertEquals("first local task", inWeb("cat /cache/a /app.db"));
    manager.swarm("node", "drain", "--wait", old.name()).ok();
    assertEquals("first local task", inWeb("cat /cache/a /app.db"));
  }

  @Test
  @FullSuiteOnly
  void runKeepsBinaryOutputWithLongLinesOnAnOldEngine() throws IOException {
    manager.engine().of(EngineKind.STOCK);
    start(List.of());
    ComposeFixture.write(project, "== compose.yaml\nservices: {web: {image: busybox}}");
    String dump =
        "for n in 16383 16384 16385 32768 50000; do busybox head -c $n /dev/zero; echo; done"
            + " >/dump; busybox head -c 2000000 /dev/urandom >>/dump; cat /dump; busybox md5sum"
            + " </dump >&2";
    CommandResult sums =
        inProject(
            laptop,
            List.of("sh", "-c", "$0 --credential=$1 compose run --rm web sh -ec \"$2\" | md5sum"),
            DaemonProcess.program().toString(),
            credential("deployer").toString(),
            dump);
    assertTrue(sums.err().contains(sums.line()), sums::toString);
  }

  @Test
  @FullSuiteOnly
  void copiedDatabaseSurvivesANewCloneAndIsReplacedAndRecoveredWhole() throws IOException {
    start(List.of());
    RealImages.postgres("postgres:15", List.of(manager));
    ComposeFixture.write(
        project,
        """
        == compose.yaml
        services:
          db:
            image: postgres:15
            restart: always
            environment: {POSTGRES_PASSWORD_FILE: /etc/group}
            volumes: ["./data:/var/lib/postgresql/data"]
            healthcheck: {test: pg_isready -h 127.0.0.1, interval: 1s, retries: 60}
        == .gitignore
        data/*
        """);
    shell("git init -q; install -d -o999 -m700 data");
    dockerCompose(manager, "up", "--wait");
    dockerCompose(manager, "exec", "-T", "db", "psql", "-Upostgres", "-c", "select 1 into orders");
    dockerCompose(manager, "down");
    up("deployer", "--wait").ok();
    sql("insert into orders select generate_series(2, 50000)");

    lab.journal().step("a new clone deletes nothing");
    shell(
        "mv data stale; rm -rf .git; git init -q; mkdir data; touch data/.gitkeep; git add -f"
            + " data");
    expect(2, "gets 1 changed file", up("deployer", "--dry-run"));
    expect(0, "held back the changes to ./data/PG_VERSION", up("deployer", "--wait"));

    lab.journal().step("the stale directory replaces only a stopped database");
    shell("rm -r data; mv stale data");
    expect(1, "would mix two states", up("deployer", "--send=data"));
    expect(1, "run 'swarm compose stop' first", up("deployer", "--replace=data"));
    assertEquals("50000", sql("select count(*) from orders"));
    compose("deployer", "stop").ok();
    expect(0, "shop_dir-data-replaced-1", up("deployer", "--wait", "--replace=data"));
    assertEquals("1", sql("select count(*) from orders"));

    lab.journal().step("recover the old data");
    shell(
        "rm -r data; mkdir data; %s --credential=%s volume export shop_dir-data-replaced-1 | tar -xC data"
            .formatted(DaemonProcess.program(), credential("deployer")));
    compose("deployer", "down").ok();
    up("deployer", "--wait", "--replace=data").ok();
    assertEquals("50000", sql("select count(*) from orders"));
    expect(0, "./data differs from the tasks' copy", up("deployer", "--wait"));
    manager.swarm("volume", "rm", "shop_dir-data-replaced-1").ok();
  }

  private void shell(String script) {
    inProject(laptop, List.of("sh", "-ec", script)).ok();
  }

  private SwarmDriver start(List<Host> workers) {
    Stream.concat(Stream.of(manager), workers.stream())
        .forEach(node -> node.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1"));
    laptop.engine().start();
    SwarmDriver swarm = SwarmSetup.start(manager, workers.toArray(Host[]::new));
    manager.swarm("user", "enable").ok();
    manager
        .swarm("user", "create", "admin", "--role=admin", "--output=" + credential("admin"))
        .ok();
    manager
        .swarm(
            "user",
            "create",
            "deployer",
            "--role=deployer",
            "--stack=shop",
            "--output=" + credential("deployer"))
        .ok();
    return swarm;
  }

  private Path credential(String user) {
    return laptop.disk().resolve(user + ".pem");
  }

  private CommandResult up(String user, String... flags) {
    return compose(
        user,
        Stream.concat(Stream.of("up", "--pull=never"), Stream.of(flags)).toArray(String[]::new));
  }

  private CommandResult compose(String user, String... words) {
    return inProject(
        laptop,
        List.of(DaemonProcess.program().toString(), "--credential=" + credential(user), "compose"),
        words);
  }

  private void dockerCompose(Host host, String... words) {
    inProject(host, List.of("docker-compose"), words).ok();
  }

  private CommandResult inProject(Host host, List<String> program, String... words) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env",
                "-C",
                project.toString(),
                "PATH=" + laptop.disk() + "/bin:" + System.getenv("PATH"),
                "DOCKER_HOST=" + host.engine().url()));
    command.addAll(program);
    command.addAll(List.of(words));
    CommandResult result = host.run(command.toArray(String[]::new));
    lab.journal().ran(result);
    return result;
  }

  private static void expect(int code, String text, CommandResult result) {
    assertTrue(
        result.code() == code && (result.out() + result.err()).contains(text), result::toString);
  }

  private void awaitPage(String version) {
    Poller.await(
        "the proxy serves " + version,
        SwarmDriver.LIMIT,
        () ->
            manager
                .run("curl", "-sm2", "--noproxy", "*", manager.address() + ":8080")
                .out()
                .equals(version + " hello {{you}}\n"));
  }

  private String sql(String statement) {
    return manager.swarm("exec", "shop_db", "psql", "-U", "postgres", "-Atc", statement).line();
  }

  private String inWeb(String script) {
    return manager.swarm("exec", "shop_web", "sh", "-ec", script).ok().strip().replace('\n', ' ');
  }

  private List<String> runningTasks() {
    return manager
        .swarm("stack", "ps", "--format={{.ID}} {{.CurrentState}}", "shop")
        .ok()
        .lines()
        .filter(line -> line.contains(" Running"))
        .map(line -> line.split(" ", 2)[0])
        .sorted()
        .toList();
  }
}
