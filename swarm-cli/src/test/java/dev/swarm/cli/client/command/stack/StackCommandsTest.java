package dev.swarm.cli.client.command.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.core.operation.deploy.StackPlans;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StackCommandsTest {
  private static final String LABELS = "'Labels':{'com.docker.stack.namespace':'app'";
  private static final String WEB =
      "{'ID':'s1','Version':{'Index':7},'Spec':{'Name':'app_web',"
          + LABELS
          + ",'com.docker.stack.image':'nginx'},'Mode':{'Replicated':{'Replicas':1}},"
          + "'TaskTemplate':{'ForceUpdate':3,'ContainerSpec':{'Image':'nginx:latest@sha256:1'}}},"
          + "'ServiceStatus':{'RunningTasks':1,'DesiredTasks':1}}";
  private static final String OLD =
      "{'ID':'s2','Spec':{'Name':'app_old'," + LABELS + "},'TaskTemplate':{'ContainerSpec':{}}}}";
  private static final String FILE =
      """
      services:
        web:
          image: nginx
          secrets: [key]
      secrets:
        key: {content: hello}
      configs:
        motd: {content: hello}
      """;

  @TempDir Path folder = Path.of("");

  private final Map<String, String> answers = new TreeMap<>();

  private Function<FakeDaemon.Request, String> daemon() {
    answers.putIfAbsent("GET /info", "{'Swarm':{'ControlAvailable':true}}");
    answers.putIfAbsent("GET /services", "[]");
    answers.putIfAbsent("GET /networks", "[]");
    answers.putIfAbsent("GET /secrets", "[{'ID':'sec1','Spec':{'Name':'app_key'}}]");
    answers.putIfAbsent("GET /configs", "[]");
    answers.putIfAbsent("GET /tasks", "[]");
    answers.putIfAbsent("GET /services/s1", WEB);
    answers.put("POST /networks/create", "{'Id':'n1'}");
    answers.put("POST /secrets/create", "{'ID':'sec1'}");
    answers.put("POST /configs/create", "{'ID':'con1'}");
    answers.put("POST /configs/con1/update", "");
    answers.put("POST /services/create", "{'ID':'s1','Warnings':['mind the gap']}");
    answers.put("POST /services/s1/update", "{}");
    for (String gone : new String[] {"services/s1", "services/s2", "secrets/sec1", "networks/n1"}) {
      answers.putIfAbsent("DELETE /" + gone, "");
    }
    return request -> {
      String path = request.path().replaceAll("\\?.*", "");
      String answer = answers.get(request.method() + " " + path);
      if (path.startsWith("/distribution/") && answer == null) {
        return FakeDaemon.error(503, "no engine");
      }
      return answer == null || answer.equals("refused")
          ? FakeDaemon.error(answer == null ? 404 : 400, path.substring(1) + " is not to be had")
          : FakeDaemon.ok(answer);
    };
  }

  private Outcome deploy(String file, String... more) throws IOException {
    String[] words = new String[more.length + 6];
    System.arraycopy(new String[] {"stack", "deploy", "-d", "-c", "-", "app"}, 0, words, 0, 6);
    System.arraycopy(more, 0, words, 6, more.length);
    Outcome outcome = new CommandRunner(folder, daemon()).withStdin(file).run(words);
    // The fake daemon has only Docker's routes, so requests for extensions change nothing.
    return new Outcome(
        outcome.code(),
        outcome.out(),
        outcome.err(),
        outcome.requests().stream()
            .filter(request -> !request.path().matches("/stacks/.*|/\\w+/apply.*"))
            .toList());
  }

  private Outcome run(String... words) throws IOException {
    return new CommandRunner(folder, daemon()).run(words);
  }

  @Test
  void deployWithRuntimeProcessSendsAProcessSpec() throws IOException {
    Outcome outcome =
        deploy(
            """
            services:
              clock:
                runtime: process
                command: [date, -u]
                working_dir: /srv
                environment: {TZ: UTC}
                stop_grace_period: 3s
            """);
    assertEquals("Creating service app_clock\n", outcome.out());
    assertTrue(
        outcome
            .changes()
            .contains(
                "\"TaskTemplate\":{\"ProcessSpec\":"
                    + "{\"Command\":[\"date\",\"-u\"],\"Env\":[\"TZ=UTC\"],\"Dir\":\"/srv\","
                    + "\"StopGracePeriod\":3000000000},\"Runtime\":\"process\",\"Resources\":{}"),
        outcome.changes());
    String process = "services: {a: {runtime: process, ";
    assertEquals(
        "stdin:1:49: services.a.hostname: \"hostname\" needs a container, and this service has"
            + " \"runtime: process\"\n",
        deploy(process + "command: date, hostname: x}}").err());
    assertTrue(
        deploy(process + "scale: 2}}").err().contains("no command to run: specify one with"));
    assertTrue(
        deploy("services: {a: {runtime: nvidia, image: x}}")
            .err()
            .startsWith("Ignoring unsupported options: runtime\n"));
  }

  @Test
  void firstDeployCreatesNetworksSecretsConfigsThenServices() throws IOException {
    Outcome outcome = deploy(FILE);
    assertEquals(0, outcome.code(), outcome.err());
    assertEquals(
        """
        Creating network app_default
        Creating secret app_key
        Creating config app_motd
        Creating service app_web
        """,
        outcome.out());
    assertEquals("mind the gap\n", outcome.err());
    assertEquals(
        """
        POST /networks/create {"Name":"app_default",%1$s,"Driver":"overlay","Options":null,"CheckDuplicate":true}
        POST /secrets/create {"Name":"app_key",%1$s,"Data":"aGVsbG8="}
        POST /configs/create {"Name":"app_motd",%1$s,"Data":"aGVsbG8="}
        POST /services/create {"Name":"app_web","Labels":{"com.docker.stack.image":"nginx",\
        "com.docker.stack.namespace":"app"},"TaskTemplate":{"ContainerSpec":{"Image":"nginx:latest",\
        %1$s,"Privileges":{"CredentialSpec":null,"SELinuxContext":null,"NoNewPrivileges":false},\
        "Secrets":[{"File":{"Name":"key","UID":"0","GID":"0","Mode":292},"SecretID":"sec1",\
        "SecretName":"app_key"}],"Isolation":"default"},"Runtime":"container","Resources":{},\
        "Placement":{},"Networks":[{"Target":"n1","Aliases":["web"]}],"ForceUpdate":0},\
        "Mode":{"Replicated":{"Replicas":1}},"EndpointSpec":{"Mode":"vip"}}\
        """
            .formatted("\"Labels\":{\"com.docker.stack.namespace\":\"app\"}"),
        outcome.changes());
  }

  @Test
  void imagesArePinnedUnlessResolveImageIsNever() throws IOException {
    String digest = "sha256:" + "ab".repeat(32);
    answers.put(
        "GET /distribution/nginx:latest/json", "{'Descriptor':{'digest':'" + digest + "'}}");
    assertTrue(deploy(FILE).changes().contains("\"nginx:latest@" + digest + "\""));
    assertTrue(
        deploy(FILE, "--resolve-image", "never").changes().contains("\"Image\":\"nginx:latest\""));
  }

  @Test
  void deployIsRejectedIfAnExistingNetworkLacksARestriction() throws IOException {
    String file = FILE + "networks: {default: {internal: true, driver_opts: {encrypted: ''}}}";
    answers.put("GET /networks", "[{'Id':'n1','Name':'app_default','Options':null}]");
    Outcome open = deploy(file, "-d");
    assertEquals(1, open.code());
    assertTrue(open.err().contains("exists without \"internal\" and \"encrypted\""), open.err());
    assertEquals("", open.changes());

    answers.put(
        "GET /networks",
        "[{'Id':'n1','Name':'app_default','Scope':'swarm','Containers':null,'Internal':true,"
            + "'Options':{'encrypted':''}}]");
    Outcome closed = deploy(file, "-d");
    assertEquals(0, closed.code(), closed.err());
  }

  @Test
  void redeployUpdatesExistingObjectsAndPrunesServices() throws IOException {
    answers.put("GET /services", "[" + WEB + "," + OLD + "]");
    answers.put("GET /networks", "[{'Id':'n1','Name':'app_default'}]");
    answers.put(
        "GET /configs/app_motd", "{'ID':'con1','Version':{'Index':4},'Spec':{'Data':'aGVsbG8='}}");
    Outcome outcome = deploy(FILE, "-d", "--prune", "--resolve-image", "changed");
    assertEquals(0, outcome.code(), outcome.err());
    assertEquals(
        """
        Removing service app_old
        Creating secret app_key
        Updating service app_web (id: s1)
        """,
        outcome.out());
    assertEquals("", outcome.err());
    String changes = outcome.changes();
    assertTrue(changes.startsWith("DELETE /services/s2\n"), changes);
    assertTrue(changes.contains("\nPOST /configs/con1/update?version=4 {"), changes);
    assertTrue(
        changes.contains("\nPOST /services/s1/update?version=7&keepData=mounted {"), changes);
    assertTrue(changes.contains("\"Image\":\"nginx:latest@sha256:1\""), changes);
    assertTrue(changes.contains("\"ForceUpdate\":3"), changes);
    String newer = FILE.replace("nginx", "nginx:2");
    assertTrue(
        deploy(newer, "-d", "--resolve-image=never").changes().contains("\"Image\":\"nginx:2\""));
  }

  @Test
  void redeployKeepsTheDigestOnlyIfTheRegistryLookupFails() throws IOException {
    answers.put("GET /services", "[" + WEB + "]");
    answers.put("GET /distribution/nginx:latest/json", "refused");
    Outcome outage = deploy(FILE);
    assertTrue(outage.changes().contains("\"nginx:latest@sha256:1\""), outage.changes());
    assertTrue(outage.err().contains("app_web keeps its current digest"), outage.err());
    answers.put("GET /distribution/nginx:latest/json", "{'Descriptor':{'digest':'sha256:2'}}");
    assertTrue(deploy(FILE).changes().contains("\"nginx:latest@sha256:2\""));
  }

  @Test
  void rollbackOnFailureIsRejectedBeforeAnyChangeIfManagersKeepNoRevisions() throws IOException {
    Outcome outcome = deploy(FILE, "--detach=false", "--rollback-on-failure");
    assertEquals(1, outcome.code());
    assertTrue(outcome.err().contains("the managers keep no revisions"), outcome.err());
    assertEquals("", outcome.out());
  }

  @Test
  void unhealthyDependencyHasStartedButIsNotHealthy() throws IOException {
    answers.put("GET /nodes", "[{'ID':'n1','Status':{'State':'ready'}}]");
    answers.put(
        "GET /tasks",
        "[{'ID':'t1','Slot':1,'NodeID':'n1','DesiredState':'running','Status':{'State':'starting'}}]");
    String file = "services: {a: {image: a, depends_on: {web: {condition: %s}}}, web: {image: w}}";
    Outcome started = deploy(file.formatted("service_started"), "--ordered", "--timeout=1s");
    assertTrue(started.out().endsWith("Creating service app_a\n"), started.out());
    Outcome healthy = deploy(file.formatted("service_healthy"), "--ordered", "--timeout=1s");
    assertEquals(1, healthy.code());
    assertTrue(
        healthy.err().contains("waiting for service app_web: task app_web.1 on node n1: starting"),
        healthy.err());
    assertFalse(healthy.out().contains("app_a"), healthy.out());
  }

  @Test
  void failuresOfAnEarlierDeployDoNotTriggerARollback() throws IOException {
    answers.put("GET /services", "[" + WEB + "]");
    answers.put("GET /nodes", "[]");
    answers.put("POST /stacks/app/revisions", "{}");
    String task =
        "{'ID':'%s','Slot':1,'Version':{'Index':%d},'DesiredState':'%s','Status':{'State':'%s'}}";
    String failed =
        Stream.of("a", "b", "c")
            .map(id -> task.formatted(id, 5, "shutdown", "failed") + ",")
            .collect(Collectors.joining());
    Iterator<String> states = List.of("starting", "starting").iterator();
    Function<FakeDaemon.Request, String> rest = daemon();
    Outcome outcome =
        new CommandRunner(
                folder,
                request -> {
                  if (!request.path().startsWith("/tasks")) {
                    return rest.apply(request);
                  }
                  String state = states.hasNext() ? states.next() : "running";
                  return FakeDaemon.ok(
                      "[" + failed + task.formatted("d", 9, "running", state) + "]");
                })
            .withStdin(FILE)
            .run("stack", "deploy", "--rollback-on-failure", "-c", "-", "app");
    assertEquals(0, outcome.code(), outcome.err());
  }

  @Test
  void versionConflictIsRetriedOnlyIfTheSpecIsUnchanged() throws IOException {
    assertTrue(deployWhileServiceBecomes(WEB).changes().contains("update?version=7"));
    String scaled = WEB.replace("'Replicas':1", "'Replicas':2");
    assertTrue(deployWhileServiceBecomes(scaled).err().contains("another client changed"));
  }

  private Outcome deployWhileServiceBecomes(String service) throws IOException {
    answers.put("GET /services", "[" + WEB.replace("'Index':7", "'Index':6") + "]");
    Function<FakeDaemon.Request, String> rest = daemon();
    return new CommandRunner(
            folder,
            request -> {
              if (!request.path().contains("version=6")) {
                return rest.apply(request);
              }
              answers.put("GET /services", "[" + service + "]");
              return FakeDaemon.error(500, "update out of sequence");
            })
        .withStdin(FILE)
        .run("stack", "up", "-dc", "-", "app");
  }

  @Test
  void portHostAddressIsRejectedIfManagersLackSupport() throws IOException {
    String file = "services: {web: {image: nginx, ports: ['127.0.0.1:81:80']}}\n";
    answers.put("GET /swarm", "{}");
    Outcome refused = deploy(file, "-d");
    assertEquals(1, refused.code());
    assertTrue(refused.err().contains("on one host address"), refused.err());
    assertEquals(-1, refused.changes().indexOf("/services/create"), refused.changes());

    answers.put("GET /swarm", "{'FeatureLevel':11}");
    assertTrue(deploy(file, "-d").changes().contains("\"HostIP\":\"127.0.0.1\""));
  }

  @Test
  void removingAPortsHostAddressSendsTheWildcardAddress() throws IOException {
    String ports = "'EndpointSpec':{'Ports':[{'PublishedPort':81,'HostIP':'127.0.0.1'}]},";
    answers.put("GET /services", "[" + WEB.replace("'Mode':", ports + "'Mode':") + "]");
    answers.put("GET /swarm", "{'FeatureLevel':11}");
    String changes = deploy("services: {web: {image: nginx, ports: ['81:80']}}\n", "-d").changes();
    assertTrue(changes.contains("\"HostIP\":\"0.0.0.0\""), changes);
  }

  @Test
  void externalNetworksMustExistWithSwarmScope() throws IOException {
    String file =
        "services: {a: {image: x, networks: [out, host]}}\n"
            + "networks: {out: {external: true}, host: {external: true}}\n";
    answers.put("GET /networks/host", "{'Id':'h1'}");
    Outcome missing = deploy(file, "-d");
    assertEquals(1, missing.code());
    assertEquals(
        "failed to create service app_a: network \"out\" is declared as external, but could not be"
            + " found. You need to create a swarm-scoped network before the stack is deployed;"
            + " nothing was changed\n",
        missing.err());
    assertTrue(missing.requests().toString().contains("GET /networks/out?scope=swarm"));
    answers.put("GET /networks/out", "{'Id':'o1'}");
    Outcome good = deploy(file, "-d");
    assertEquals(0, good.code(), good.err());
    assertTrue(
        good.changes()
            .contains("\"Networks\":[{\"Target\":\"h1\"},{\"Target\":\"o1\",\"Aliases\":[\"a\"]}]"),
        good.changes());
  }

  @Test
  void deployWaitsForConvergenceByDefault() throws IOException {
    answers.put("GET /nodes", "[{'ID':'n1','Status':{'State':'ready'}}]");
    answers.put(
        "GET /tasks",
        "[{'ID':'t1','ServiceID':'s1','Slot':1,'NodeID':'n1','DesiredState':'running',"
            + "'Status':{'State':'running'}}]");
    Outcome outcome =
        new CommandRunner(folder, daemon()).withStdin(FILE).run("stack", "up", "-c", "-", "app");
    assertEquals("mind the gap\n", outcome.err());
    assertTrue(outcome.out().endsWith("verify: Service app_web converged\n"), outcome.out());
    assertEquals(0, outcome.code());
  }

  @Test
  void invalidComposeFileOrArgumentsAreRejected() throws IOException {
    Outcome outcome = deploy("services:\n  web:\n    image: nginx\n    ports: [a]\n");
    assertEquals(1, outcome.code());
    assertEquals(
        "stdin:4:13: services.web.ports[0]: \"a\": write [PUBLISHED:]TARGET[/PROTOCOL], as in"
            + " 8080:80/tcp\n",
        outcome.err());
    assertTrue(outcome.requests().isEmpty());
    assertTrue(run("stack", "deploy", "app").err().contains("specify a Compose file"));
    assertEquals(1, run("stack", "deploy", "-c", "/nowhere.yml", "app").code());
    assertEquals(
        "open /nowhere.yml: no such file or directory\n",
        run("stack", "deploy", "-c", "/nowhere.yml", "app").err());
    assertTrue(
        run("stack", "deploy", "-c", folder.toString(), "app").err().contains("is a directory"));
    assertTrue(deploy(FILE, "--resolve-image", "x").err().contains("--resolve-image takes always"));
    assertTrue(run("stack", "ps", "' '").err().contains("invalid stack name: \"' '\": use"));
    assertTrue(run("stack", "rm", "a b").err().contains("invalid stack name: \"a b\": use"));
    answers.put("GET /info", "{'Swarm':{}}");
    assertTrue(deploy(FILE).err().contains("this node is not a swarm manager"));
  }

  @ParameterizedTest
  @CsvSource({StackPlans.LEADER_BUSY + ", 3", "the store is closed, 1"})
  void planIsRepeatedOnlyWhileTheLeaderIsBusy(String error, int expectedRequests)
      throws IOException {
    AtomicInteger plans = new AtomicInteger();
    Function<FakeDaemon.Request, String> others = daemon();
    Function<FakeDaemon.Request, String> failingTwice =
        request -> {
          if (!request.path().contains("/plan")) {
            return others.apply(request);
          }
          return plans.incrementAndGet() <= 2 ? FakeDaemon.error(503, error) : FakeDaemon.ok("{}");
        };

    Outcome outcome =
        new CommandRunner(folder, failingTwice)
            .withStdin(FILE)
            .run("stack", "plan", "-c", "-", FakeDaemon.NATIVE_STACK);

    assertEquals(expectedRequests, plans.get());
    assertEquals(expectedRequests == 1, outcome.err().contains(error), outcome.err());
  }

  @Test
  void daemonErrorDuringDeployNamesTheObject() throws IOException {
    Function<FakeDaemon.Request, String> rest = daemon();
    Outcome outcome =
        new CommandRunner(
                folder,
                request ->
                    request.path().equals("/services/create")
                        ? FakeDaemon.error(400, "bad spec")
                        : rest.apply(request))
            .withStdin(FILE)
            .run("stack", "deploy", "-d", "-c", "-", "app");
    assertEquals(1, outcome.code());
    assertEquals(
        "failed to create service app_web: Error response from daemon: bad spec\n", outcome.err());
  }

  @Test
  void lsServicesAndPsListAStacksObjects() throws IOException {
    answers.put("GET /services", "[" + WEB + "," + OLD + "]");
    Outcome outcome = run("stack", "ls");
    assertEquals("NAME      SERVICES\napp       2\n", outcome.out());
    assertEquals(
        "GET /services?filters={\"label\":{\"com.docker.stack.namespace\":true}}",
        outcome.requests().getFirst().toString());
    assertEquals("app=2\n", run("stack", "ls", "--format", "{{.Name}}={{.Services}}").out());
    Outcome services = run("stack", "services", "--filter", "name=w", "app");
    assertTrue(services.out().contains("app_web   replicated   1/1"), services.out());
    assertEquals(
        "GET /services?filters={\"name\":{\"w\":true},"
            + "\"label\":{\"com.docker.stack.namespace=app\":true}}&status=true",
        services.requests().getFirst().toString());
    answers.put(
        "GET /tasks", "[{'ID':'t1','ServiceID':'s1','Slot':1,'Status':{'State':'running'}}]");
    assertEquals("t1\n", run("stack", "ps", "-q", "app").out());
    answers.put(
        "GET /tasks",
        "[{'ID':'t0','ServiceID':'gone','Slot':1,'Status':{'State':'shutdown'}},"
            + "{'ID':'t1','ServiceID':'s1','Slot':1,'Status':{'State':'running'}}]");
    assertEquals("t1\n", run("stack", "ps", "-q", "app").out(), "what was removed has no row");
  }

  @Test
  void missingStackPrintsNothingFound() throws IOException {
    answers.put("GET /secrets", "[]");
    Outcome services = run("stack", "services", "app");
    assertEquals(0, services.code());
    assertEquals("Nothing found in stack: app\n", services.err());
    Outcome tasks = run("stack", "ps", "app");
    assertEquals(1, tasks.code());
    assertEquals("nothing found in stack: app\n", tasks.err());
    Outcome removal = run("stack", "rm", "app");
    assertEquals(0, removal.code());
    assertEquals("Nothing found in stack: app\n", removal.err());
  }

  @Test
  void stackRmRemovesServicesThenSecretsThenNetworks() throws IOException {
    answers.put("GET /services", "[" + WEB + "," + OLD + "]");
    answers.put("GET /networks", "[{'Id':'n1','Name':'app_default'}]");
    Outcome outcome = run("stack", "rm", "app");
    assertEquals(0, outcome.code(), outcome.err());
    assertEquals(
        """
        Removing service app_old
        Removing service app_web
        Removing secret app_key
        Removing network app_default
        """,
        outcome.out());
    answers.put("DELETE /secrets/sec1", "refused");
    Outcome failed = run("stack", "down", "-d=false", "app");
    assertEquals(1, failed.code());
    assertEquals(
        "Failed to remove secret sec1: secrets/sec1 is not to be had\n"
            + "failed to remove some resources from stack: app\n",
        failed.err());
    answers.put("DELETE /secrets/sec1", "");
    answers.put("GET /tasks", "[{'Status':{'State':'shutdown'}}]");
    Outcome waited = run("stack", "rm", "--detach=false", "app");
    assertEquals(0, waited.code());
    assertTrue(waited.requests().getLast().toString().startsWith("GET /tasks?"));
  }

  @Test
  void stackConfigSubstitutesVariablesUnlessSkipInterpolationIsSet() throws IOException {
    Path file = Files.writeString(folder.resolve("c.yml"), "services: {a: {image: 'x:${TAG}'}}\n");
    CommandRunner run = new CommandRunner(folder, daemon()).withEnvironment(Map.of("TAG", "7"));
    assertEquals(
        "services:\n  a:\n    image: x:7\n",
        run.run("stack", "config", "-c", file.toString()).out());
    assertEquals(
        "services:\n  a:\n    image: x:${TAG}\n",
        run.run("stack", "config", "--skip-interpolation", "-c", file.toString()).out());
    assertFalse(run("stack", "--help").out().isEmpty());
  }

  @Test
  void stackConfigKeepsIgnoredKeysAndQuotesAmbiguousStrings() throws IOException {
    String shown =
        """
        services:
          a:
            build: .
            depends_on:
              - b
            environment:
              A: 'no'
              B: 'TRUE'
              C: 'y'
              D: '22:22'
              E: '0777'
              F: '1e3'
              G: '2026-01-01'
              H: '~'
              I: plain
              J: 1.27.0
            image: x
            x-tool:
              deep:
                - 1
                - yes indeed
          b:
            image: x
        x-top:
          on: true
        """;
    Path file = Files.writeString(folder.resolve("c.yml"), shown);
    String again = run("stack", "config", "-c", file.toString()).out();
    assertEquals(shown.replace("  on: true", "  'on': true"), again);
    Files.writeString(file, again);
    assertEquals(again, run("stack", "config", "-c", file.toString()).out());
    assertEquals("--skip-interpolation\n", run("__complete", "stack", "config", "--skip").out());
  }
}
