package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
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
import dev.swarm.cli.e2e.lab.UserShell;
import dev.swarm.testing.ComposeFixture;
import dev.swarm.worker.driver.docker.DockerEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Moves projects from Docker Compose to a swarm of two nodes, and back. */
@NeedsHosts
@NeedsRealPrograms
@NeedsDockerCompose
@FullSuiteOnly
final class ComposeTakeoverIT {
  private static final String SHOP =
      """
      == compose.yaml
      services:
        web:
          image: app:1
          init: true
          restart: always
          command: httpd -f -h /data
          ports: ["8080:80"]
          volumes: [./data:/data, ./app.db:/app.db, named:/named, /anonymous, "./conf:/conf:ro"]
          deploy: {update_config: {monitor: 1s}}
          depends_on: {check: {condition: service_completed_successfully}}
        check:
          image: busybox
          command: sh -c '${CHECK:-true}'
          deploy: {placement: {constraints: [node.role == manager]}}
      networks: {default: {ipam: {config: [subnet: 172.28.0.0/24]}}}
      volumes: {named: {}}
      == app.db
      == conf/setting
      one
      == data/index.html
      hello
      """;
  private static final String FILES = "/data/log /app.db /named/log /anonymous/log /uploads/log";

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("compose-takeover");
  private final Host node = lab.host("manager0");
  private final Host other = lab.host("worker0");
  private final Path project = node.disk().resolve("shop");

  @ParameterizedTest
  @EnumSource(names = {"STOCK", "NEWER"})
  void projectGoesOverAndBackWithEveryWriteAndItsImage(EngineKind engine) throws IOException {
    node.engine().of(engine);
    start();
    ComposeFixture.write(project, SHOP);
    buildImage("old");
    shell("docker-compose up -d").ok();
    write("docker-compose", "1");
    if (node.engine().store() == ImageStore.CONTAINERD) {
      node.docker("tag", "app:1", "app:old").ok(); // or the build deletes the running image
    }
    buildImage("new");
    String container = shell("docker-compose ps -q web").ok();

    expect(1, "up --adopt", shell("swarm compose up"));
    expect(2, "shop-web-1: a task replaces it", shell("swarm compose up --dry-run"));
    expect(1, "cancelled", shell("echo n | swarm compose up --adopt"));

    lab.journal().step("a failed or interrupted deploy starts the same containers again");
    expect(
        1,
        "shop_web\nDocker Compose's containers run again",
        shell("CHECK=false swarm compose up --adopt --yes"));
    expect(1, "was interrupted\nDocker Compose's containers run again", signalAdoption("HUP"));
    assertEquals(container, shell("docker-compose ps -q web").ok());
    assertEquals(
        "always",
        shell("docker inspect -f '{{.HostConfig.RestartPolicy.Name}}' shop-web-1").line());
    assertEquals("hello", shell("docker-compose exec -T web wget -qO- http://web").line());
    assertData("docker-compose", "1");

    lab.journal().step("a second adoption finishes one that was killed");
    expect(137, "", signalAdoption("KILL"));
    expect(1, "up --adopt", shell("swarm compose up"));
    // A deploy would wait for the job that the killed adoption has left running.
    shell("docker stop $(docker ps -q --filter name=shop_check)").ok();
    shell("swarm compose up --adopt --yes").ok();
    write("swarm compose", "2");
    assertEquals("1\n2\n", Files.readString(project.resolve("data/log")));
    CommandResult repeated = shell("swarm compose up");
    expect(0, "web: unchanged", repeated);
    assertFalse(repeated.err().contains("not found in a registry"), repeated::toString);

    lab.journal().step("another checkout sends only the configuration");
    ComposeFixture.write(node.disk().resolve("clone/shop"), SHOP + "== data/log\nstale\n");
    expect(0, "web: unchanged", shell("cd ../clone/shop; rm app.db; swarm compose up"));
    expect(
        0,
        "./data: the local files are not sent",
        shell("cd ../clone/shop; echo two >conf/setting; swarm compose up"));
    assertEquals("two", shell("swarm compose exec -T web cat /conf/setting").line());
    assertData("swarm compose", "1 2");
    expect(1, "run the command there", shell("cd ../clone/shop; swarm compose eject --yes"));

    lab.journal().step("return, and adopt again");
    shell("swarm compose eject --yes; docker-compose up -d").ok();
    write("docker-compose", "3");
    shell("swarm compose up --adopt --yes").ok();
    assertData("swarm compose", "1 2 3");
    shell("cd ../clone/shop; swarm compose down; swarm compose up").ok();
    assertEquals("old\n1\n2\n3\n", shell("swarm compose exec -T web cat /version /data/log").ok());
  }

  @Test
  void ejectReplacesCopiedDirectoriesAndKeepsTheLocalFiles() throws IOException {
    start();
    node.swarm("node", "update", "--availability=pause", other.name()).ok();
    ComposeFixture.write(project, SHOP + "== data/stale\n");
    buildImage("old");
    expect(0, "--in-place", shell("swarm compose up"));
    write("swarm compose", "1");
    shell("swarm compose exec -T web sh -c 'rm /data/stale; chown -R 70:71 /data; chmod 750 /data'")
        .ok();
    expect(1, "swarm compose eject", shell("swarm compose up --in-place"));

    shell("swarm compose eject --yes; docker-compose up -d").ok();

    assertData("docker-compose", "1");
    assertEquals("index.html\nlog\n", shell("ls data").ok());
    assertEquals("70:71 750", shell("stat -c '%u:%g %a' data").line());
    assertTrue(Files.exists(project.resolve("data.before-eject/stale")));
    write("docker-compose", "2");
    shell("docker-compose down; swarm compose down --forget; swarm compose up --in-place").ok();
    assertEquals("1\n2\n", shell("swarm compose exec -T web cat /data/log").ok());
  }

  @Test
  void tagsReturnToTheImagesThatRanInTheContainerdStore() throws IOException {
    node.engine().with(ImageStore.CONTAINERD);
    start();
    ComposeFixture.write(
        project,
        """
        == compose.yaml
        x-base: &base {init: true, command: sleep 999, tmpfs: /uploads}
        services:
          away: {<<: *base, image: "app:1", deploy: {placement: {constraints: [node.role == worker]}}}
          built: {<<: *base, image: built, build: ../image, volumes: [./data:/data]}
        """);
    buildImage("old");
    shell("docker tag app:1 built; docker-compose up -d").ok();
    buildImage("new");
    expect(1, "cancelled", shell("echo n | swarm compose up --adopt"));
    assertEquals("old", shell("docker run --rm built cat /version").line());

    shell(
            "swarm compose up --adopt --yes; docker tag busybox built; docker-compose -p blog up -d"
                + " away")
        .ok();
    node.swarm(
            "service",
            "create",
            "-d",
            "--name=proxy",
            "--replicas=0",
            "--no-resolve-image",
            "--network=shop_default",
            "busybox")
        .ok();
    expect(1, "service proxy uses its network", shell("swarm compose eject --yes"));
    expect(
        0,
        "of blog-away-1 would change",
        shell("swarm service rm proxy; swarm compose eject --yes; docker-compose up -d"));
    assertEquals(
        "old\nnew\n",
        shell("for each in away built; do docker-compose exec -T $each cat /version; done").ok());
  }

  @ParameterizedTest
  @EnumSource(names = {"STOCK", "NEWER"})
  void proxyUnderDockerComposeKeepsItsBackendOnAnAttachableNetwork(EngineKind engine)
      throws IOException {
    node.engine().of(engine);
    start();
    ComposeFixture.write(
        project,
        """
        == compose.yaml
        services: {web: {image: busybox, init: true, command: httpd -f -h /data, volumes: [./data:/data]}}
        == data/index.html
        hello
        == proxy/compose.yaml
        services: {proxy: {image: busybox, init: true, command: sleep 999}}
        networks: {default: {external: true, name: shop_default}}
        == shared
        networks: {default: {external: true, name: front}}
        """);
    shell("docker-compose up -d; cd proxy; docker-compose up -d").ok();
    expect(1, "container proxy-proxy-1 uses", shell("swarm compose up --adopt --yes"));
    expect(1, "own bridge network", shell("cd proxy; swarm compose up --adopt --yes"));

    for (String step :
        List.of(
            """
            swarm network create --driver overlay --attachable front
            for each in . proxy; do
              cp shared $each/compose.override.yaml
              DOCKER_HOST=$SWARM_HOST env -C $each docker-compose up -d
            done
            """,
            "swarm compose up --adopt --yes",
            "docker restart proxy-proxy-1",
            "swarm compose eject --yes; DOCKER_HOST=$SWARM_HOST docker-compose up -d")) {
      shell(step).ok();
      Poller.await(
          "the proxy reaches its backend after " + step,
          SwarmDriver.LIMIT,
          () -> shell("docker exec proxy-proxy-1 wget -qO- http://web").out().contains("hello"));
    }
  }

  @Test
  void failedEjectResumesTheScheduleAndARepeatedOneKeepsNewerFiles() throws IOException {
    start();
    ComposeFixture.write(
        project,
        """
        == compose.yaml
        x-base: &base {image: busybox, init: true, volumes: [./data:/data, /anonymous]}
        services:
          web: {<<: *base, command: sleep 999, deploy: {placement: {constraints: [node.role == manager]}}}
          dump: {<<: *base, deploy: {mode: replicated-job, labels: {dev.swarm.schedule: "@yearly"}}}
        == data/rows
        old
        """);
    shell("swarm compose up --wait; mkdir bin; ln -s /bin/false bin/tar").ok();
    expect(1, "are as before", shell("PATH=$PWD/bin:$PATH swarm compose eject --yes"));
    assertFalse(shell("swarm service ls").ok().contains("suspended"));
    Poller.await(
        "web runs again", SwarmDriver.LIMIT, () -> shell("swarm exec shop_web true").succeeded());

    expect(
        1,
        "cannot finish",
        shell("docker create --name shop-web-1-ejected busybox true; swarm compose eject --yes"));
    expect(0, "suspended", shell("swarm service ls"));
    shell("docker rm shop-web-1-ejected; echo newer >data/rows; swarm compose eject --yes").ok();
    assertEquals("newer", shell("cat data/rows").line());
  }

  /** Also prints the outages. {@code -Dtakeover.megabytes} adds data. */
  @Test
  void postgresKeepsEveryAcknowledgedRow() throws IOException {
    start();
    RealImages.postgres("postgres:15", List.of(node));
    ComposeFixture.write(
        project,
        """
        == compose.yaml
        services:
          db:
            image: postgres:15
            restart: always
            stop_signal: SIGINT
            environment: {POSTGRES_PASSWORD_FILE: /password}
            ports: ["5432:5432"]
            volumes: [./data:/var/lib/postgresql/data, "./password:/password:ro"]
            healthcheck: {test: pg_isready -h 127.0.0.1, interval: 2s, retries: 60}
        == password
        secret
        == sql
        PGPASSWORD=secret exec timeout 0.5 /usr/lib/postgresql/*/bin/psql -h $1 -U postgres -qc "$2"
        == writer
        while [ ! -e stop ]; do
          row=$(date +%s%3N)
          sh sql $1 "insert into rows values ($row)" && echo $row >>acknowledged
          sleep 0.05
        done
        == acknowledged
        """);
    shell("install -d -o999 -m700 data; docker-compose up --wait").ok();
    sql(
        "create table rows (id bigint); create table ballast as select repeat('x', 1000) from generate_series(1, %d000)"
            .formatted(Integer.getInteger("takeover.megabytes", 1)));
    sql("checkpoint");
    Process writer =
        other.start(
            List.of("env", "-C", project.toString(), "sh", "writer", node.address()),
            Map.of(),
            other.log("writer"));

    for (String command :
        List.of(
            "docker-compose restart",
            "swarm compose up --adopt --yes",
            "swarm compose eject --yes; docker-compose up -d")) {
      int first = awaitRows().size();
      shell(command).ok();
      List<Long> times = awaitRows();
      long outage =
          IntStream.range(first, times.size())
              .mapToLong(i -> times.get(i) - times.get(i - 1))
              .max()
              .orElseThrow();
      System.out.printf("%s: no write for %d ms%n", command, outage);
    }

    shell("touch stop").ok();
    Poller.await("the writer has stopped", SwarmDriver.LIMIT, () -> !writer.isAlive());
    List<Long> stored = sql("select id from rows").lines().map(Long::valueOf).toList();
    assertEquals(List.of(), acknowledged().stream().filter(row -> !stored.contains(row)).toList());
  }

  private String sql(String statement) {
    return node.docker("exec", "shop-db-1", "psql", "-U", "postgres", "-Atc", statement).ok();
  }

  private List<Long> acknowledged() {
    return node.run("cat", project + "/acknowledged").ok().lines().map(Long::valueOf).toList();
  }

  private List<Long> awaitRows() {
    int before = acknowledged().size();
    Poller.await(
        "the database accepts rows", SwarmDriver.LIMIT, () -> acknowledged().size() > before + 10);
    return acknowledged();
  }

  private void start() {
    List.of(node, other)
        .forEach(host -> host.daemon().with(DockerEngine.PREFER_OFFLINE_IMAGE, "1"));
    SwarmSetup.start(node, other);
  }

  private void buildImage(String version) throws IOException {
    Path context =
        ComposeFixture.write(
            node.disk().resolve("image"),
            "== Dockerfile\nFROM busybox\nCOPY version /\nVOLUME /uploads\n== version\n"
                + version
                + "\n");
    node.docker("build", "-t", "app:1", context.toString()).ok();
  }

  /** Signals an adoption whose deploy would not end. */
  private CommandResult signalAdoption(String signal) {
    return shell(
        """
        CHECK='trap exit TERM; sleep 999 & wait' env --default-signal swarm compose up --adopt --yes &
        until docker ps | grep -q shop_check; do kill -0 $!; sleep 0.5; done
        kill -%s $!
        wait $!
        """
            .formatted(signal));
  }

  private void write(String program, String line) {
    shell("%s exec -T web sh -c 'echo %s | tee -a %s'".formatted(program, line, FILES)).ok();
  }

  private void assertData(String program, String lines) {
    assertEquals(
        "old " + (lines + " ").repeat(5),
        shell(program + " exec -T web cat /version " + FILES).ok().replace('\n', ' '));
  }

  private CommandResult shell(String script) {
    return new UserShell(node, project).run(script);
  }

  private static void expect(int code, String text, CommandResult result) {
    assertTrue(
        result.code() == code && (result.out() + result.err()).contains(text), result::toString);
  }
}
