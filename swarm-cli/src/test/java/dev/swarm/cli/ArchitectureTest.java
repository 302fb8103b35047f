package dev.swarm.cli;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import dev.swarm.compose.ComposeError;
import dev.swarm.core.model.Service;
import dev.swarm.host.DurableFiles;
import dev.swarm.host.HeldNameRelease;
import dev.swarm.host.TextFileReader;
import dev.swarm.host.exec.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Enforces the allowed dependencies between packages, and limits which classes may use clocks,
 * randomness and threads directly.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ArchitectureTest {
  // Not static: these 300 MB would outlive this test, and a full collection of them pauses the JVM
  // for long enough that the Raft leader of a later test steps down.
  private final JavaClasses imported =
      new ClassFileImporter()
          .withImportOption(location -> !location.contains("/test-classes/"))
          .withImportOption(location -> !location.contains("swarm-proto"))
          .withImportOption(location -> !location.contains("/proto/target/"))
          .importPackages(
              "dev.swarm.core",
              "dev.swarm.host",
              "dev.swarm.compose",
              "dev.swarm.manager",
              "dev.swarm.worker",
              "dev.swarm.node",
              "dev.swarm.testkit",
              "dev.swarm.cli");

  /** The packages on the client's class path: all of dev.swarm.cli except cli.daemon. */
  private static final String[] CLIENT_PACKAGES = {
    "dev.swarm.cli",
    "dev.swarm.cli.client..",
    "dev.swarm.cli.config..",
    "dev.swarm.cli.doctor..",
    "dev.swarm.cli.connection..",
    "dev.swarm.cli.json..",
    "dev.swarm.cli.terminal.."
  };

  /**
   * The classes that may use clocks, randomness and threads directly: adapters and composition
   * roots. All other classes have them injected.
   */
  private static final List<String> EXEMPT_CLASSES =
      List.of(
          // adapters
          "dev.swarm.host.SystemClock",
          "dev.swarm.host.SystemRandom",
          "dev.swarm.host.NodeThreads",
          "dev.swarm.host.Timeouts",
          "dev.swarm.manager.raft.RatisStatics", // replaces the Raft library's timers
          "dev.swarm.worker.network.dns.Resolver", // waits for open queries
          "dev.swarm.worker.network.NftEvents", // blocks in a system call
          "dev.swarm.host.ThreadEventLoop",
          "dev.swarm.host.image.SelectiveExport", // the IDs of uploads
          "dev.swarm.host.registry.ImageLookups", // blocks on registries
          "dev.swarm.cli.client.command.service.JobFollower", // blocks on the job's log
          "dev.swarm.manager.raft.ApplyLoop", // the Raft log's apply thread
          "dev.swarm.manager.raft.RaftExecutors", // the Raft library's threads
          "dev.swarm.worker.driver.docker.EngineApi", // aborts calls that hang
          "dev.swarm.worker.driver.docker.PushedImagePuller", // a password for each pull
          "dev.swarm.node.DiskReserve", // incompressible bytes
          "dev.swarm.worker.driver.process.ProcessEngine", // waits for processes
          "dev.swarm.worker.engine.SimpleEngine", // a thread per task
          "dev.swarm.cli.connection.Relay", // blocks on TLS and ssh
          "dev.swarm.cli.connection.HttpConnection", // the age of connections and logins
          "dev.swarm.cli.client.command.node.HostSessions", // blocks on ssh; the ID of a run
          "dev.swarm.cli.terminal.Sleeper", // a terminal's clock
          "dev.swarm.cli.terminal.WindowsConsole", // polls the window's size
          "dev.swarm.cli.client.command.framework.InterruptHook", // a shutdown hook
          "dev.swarm.cli.client.command.exec.ExecStreams", // blocks on standard input
          "dev.swarm.cli.client.command.exec.PeekedInput", // the same
          "dev.swarm.node.client.Stacks", // the IDs of requests
          "dev.swarm.node.client.Users", // the same
          "dev.swarm.manager.rpc.tls.RequestIds", // the same
          "dev.swarm.node.client.Jobs", // the same
          "dev.swarm.cli.client.command.stack.DeployPreloader", // loads classes
          "dev.swarm.testkit.ClusterTime", // runs at real speed
          "dev.swarm.testkit.ObservedEngine", // engines work in real time
          // composition roots
          "dev.swarm.manager.Manager",
          "dev.swarm.manager.ManagerThreads",
          "dev.swarm.worker.Worker",
          "dev.swarm.worker.lifecycle.NodeLifecycle",
          "dev.swarm.cli.daemon.Daemon",
          "dev.swarm.cli.daemon.command.DashboardCommand",
          "dev.swarm.cli.daemon.command.NativeCryptoInstaller",
          "dev.swarm.cli.daemon.ApiServers",
          "dev.swarm.worker.lifecycle.Membership",
          "dev.swarm.worker.runtime.host.OverlayNetworking",
          "dev.swarm.worker.network.dns.NodeDns",
          "dev.swarm.worker.network.dns.DnsStandIn",
          "dev.swarm.node.LocalNode",
          "dev.swarm.node.NodeComponents",
          "dev.swarm.testkit.TestCluster",
          "dev.swarm.cli.daemon.demo.Demo",
          "dev.swarm.cli.daemon.demo.WebServer");

  @Test
  void coreUsesNoSocketsFilesThreadsOrGrpc() {
    noClasses()
        .that()
        .resideInAPackage("dev.swarm.core..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.grpc..",
            "io.netty..",
            "java.nio.file..",
            "java.nio.channels..",
            "java.util.concurrent.locks..",
            "org.apache.ratis..",
            "org.slf4j..")
        .because("core decides, and leaves it to others to act")
        .check(imported);
    noClasses()
        .that()
        .resideInAPackage("dev.swarm.core..")
        .and()
        .resideOutsideOfPackage("dev.swarm.core.pki")
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("java.net.Socket")
        .orShould()
        .dependOnClassesThat()
        .haveFullyQualifiedName("java.io.File")
        .orShould()
        .dependOnClassesThat()
        .haveFullyQualifiedName("java.lang.Thread")
        .orShould()
        .dependOnClassesThat()
        .resideInAnyPackage("javax.net..", "org.bouncycastle..")
        .because("only the certificates' checks are handed the socket they are for")
        .check(imported);
  }

  @Test
  void allProgramsAreStartedWithQuotedArguments() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(Programs.class)
        .should()
        .callConstructorWhere(target(owner(type(ProcessBuilder.class))))
        .because("on Windows, the JDK does not escape the quotes in an argument")
        .check(imported);
  }

  @Test
  void coreHostManagerAndWorkerNeverDependOnModulesAboveThem() {
    noClasses()
        .that()
        .resideInAPackage("dev.swarm.core..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "dev.swarm.host..", "dev.swarm.manager..", "dev.swarm.worker..", "dev.swarm.cli..")
        .check(imported);
    noClasses()
        .that()
        .resideInAPackage("dev.swarm.host..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("dev.swarm.manager..", "dev.swarm.worker..", "dev.swarm.cli..")
        .check(imported);
    noClasses()
        .that()
        .resideInAPackage("dev.swarm.manager..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("dev.swarm.worker..", "dev.swarm.cli..")
        .check(imported);
    noClasses()
        .that()
        .resideInAPackage("dev.swarm.worker..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("dev.swarm.manager..", "dev.swarm.cli..")
        .check(imported);
  }

  /** A subject is a folder directly below the root package, with its subfolders. */
  @ParameterizedTest
  @ValueSource(strings = {"core", "worker", "manager"})
  void subjectsHaveNoCycles(String root) {
    slices()
        .assignedFrom(new PackageSlices("dev[.]swarm[.]" + root + "[.](\\w+).*"))
        .should()
        .beFreeOfCycles()
        .check(imported);
  }

  @Test
  void architecturePageListsEverySubjectOfTheCore() throws IOException {
    String page = Files.readString(Path.of("../docs/design/architecture.md"));
    imported.getPackage("dev.swarm.core").getSubpackages().stream()
        .map(subject -> "`core." + subject.getRelativeName() + "`")
        .forEach(name -> assertTrue(page.contains(name), name));
  }

  @Test
  void noPackageIsNamedInternal() {
    noClasses()
        .should()
        .resideInAPackage("..internal..")
        .because("every type without @PublicApi is internal")
        .check(imported);
  }

  @Test
  void onlyTheAdmissionStepGivesAServiceASpec() {
    noClasses()
        .that()
        .haveNameNotMatching(".*[.](Service|ServiceAdmission|SpecChange|CanarySplit)")
        // These decode a stored service, or describe one to a client that has no store.
        .and()
        .haveNameNotMatching(".*[.](FromWire|RemoteStackCluster|RemoteStackPreview)")
        // This one tries a deploy's later services on a snapshot that is never stored.
        .and()
        .haveNameNotMatching(".*[.]PlannedSidecars")
        .should()
        .accessTargetWhere(
            DescribedPredicate.<JavaAccess<?>>describe(
                "it builds a service from a spec",
                access ->
                    access.getTargetOwner().isEquivalentTo(Service.class)
                        && Set.of("<init>", "create", "withSpec").contains(access.getName())))
        .check(imported);
  }

  @Test
  void onlyTheExtensionUsesJUnitAndNoOtherPackageUsesTheTestKit() {
    noClasses()
        .that()
        .doNotHaveSimpleName("SwarmExtension")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.junit..")
        .because("JUnit is not a runtime dependency")
        .check(imported);
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.swarm.testkit")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.swarm.testkit")
        .check(imported);
  }

  @Test
  void onlyTheSpringPackageUsesSpringAndNoOtherPackageUsesIt() {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.swarm.node.spring")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("org.springframework..", "dev.swarm.node.spring")
        .because("Spring is an optional dependency")
        .check(imported);
  }

  @Test
  void onlyTheCliAndTheTestKitDependOnTheNodePackage() {
    noClasses()
        .that()
        .resideOutsideOfPackages("dev.swarm.node..", "dev.swarm.testkit", "dev.swarm.cli..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.swarm.node..")
        .check(imported);
  }

  @Test
  void theNodeApiDoesNotDependOnTheEngineApiOrTheDaemon() {
    noClasses()
        .that()
        .resideInAPackage("dev.swarm.node..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("dev.swarm.cli..", "org.eclipse.jetty..")
        .check(imported);
  }

  @Test
  void cliDoesNotImportWorkerLifecycleAndEngineApiDoesNotImportDaemonPackage() {
    noClasses()
        .that()
        .resideInAPackage("dev.swarm.cli..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.swarm.worker.lifecycle")
        .check(imported);
    noClasses()
        .that()
        .resideInAPackage("dev.swarm.cli.daemon.api..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.swarm.cli.daemon")
        .because("a request flows from the routes to the node API, and never back to the daemon")
        .check(imported);
  }

  @Test
  void libraryNeverExitsTheJvmOrChangesGlobalSettings() {
    Map<String, Set<String>> forbidden =
        Map.of(
            "java.lang.System", Set.of("exit", "setProperty", "setProperties", "setOut", "setErr"),
            "java.lang.Runtime", Set.of("exit", "halt", "addShutdownHook"),
            "java.lang.Thread", Set.of("setDefaultUncaughtExceptionHandler"),
            "java.security.Security", Set.of("addProvider", "insertProviderAt", "setProperty"),
            "javax.net.ssl.SSLContext", Set.of("setDefault"),
            "java.util.Locale", Set.of("setDefault"),
            "java.util.TimeZone", Set.of("setDefault"));
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.swarm.cli..")
        .should()
        .accessTargetWhere(
            DescribedPredicate.<JavaAccess<?>>describe(
                "it ends the JVM or changes a JVM-wide setting",
                access ->
                    forbidden
                        .getOrDefault(access.getTargetOwner().getName(), Set.of())
                        .contains(access.getName())))
        .check(imported);
  }

  @Test
  void onlyTheRaftPackageUsesRatis() {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.swarm.manager.raft")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.apache.ratis..")
        .check(imported);
  }

  @Test
  void clientAndDaemonPackagesDoNotDependOnEachOther() {
    classes()
        .that()
        .resideInAPackage("dev.swarm.cli..")
        .should()
        .resideInAnyPackage(
            Stream.concat(Stream.of(CLIENT_PACKAGES), Stream.of("dev.swarm.cli.daemon.."))
                .toArray(String[]::new))
        .check(imported);
    noClasses()
        .that()
        .resideInAnyPackage(CLIENT_PACKAGES)
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.swarm.cli.daemon..")
        .check(imported);
    noClasses()
        .that()
        .resideOutsideOfPackages("dev.swarm.cli", "dev.swarm.cli.client..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.swarm.cli.client..")
        .check(imported);
  }

  @Test
  void clientDependsOnlyOnAllowedPackagesAndLibraries() {
    classes()
        .that()
        .resideInAnyPackage(CLIENT_PACKAGES)
        .and()
        .haveNameNotMatching(".*[.]ProtobufJsonCache.*") // only the daemon fills the cache
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(CLIENT_PACKAGES)
                .or(
                    resideInAnyPackage(
                        "java..",
                        "javax.net.ssl",
                        "javax.security.auth.x500",
                        "jdk.net",
                        "org.jline..",
                        "org.jspecify..",
                        "com.fasterxml.jackson..",
                        "org.snakeyaml.engine..",
                        "com.google.protobuf..",
                        "docker.swarmkit.v1",
                        "dev.swarm.v1",
                        "dev.swarm.compose..",
                        "dev.swarm.core.api",
                        "dev.swarm.core.auth",
                        "dev.swarm.core.base..",
                        "dev.swarm.core.install..",
                        "dev.swarm.core.loop.adopt",
                        "dev.swarm.core.model..",
                        "dev.swarm.core.net",
                        "dev.swarm.core.operation.backup",
                        "dev.swarm.core.operation.deploy",
                        "dev.swarm.core.progress",
                        "dev.swarm.core.store.plan",
                        "dev.swarm.host.exec",
                        "dev.swarm.host.http",
                        "dev.swarm.host.image",
                        "dev.swarm.host.net",
                        "dev.swarm.host.registry",
                        "dev.swarm.host.tar",
                        "dev.swarm.host.yaml"))
                .or(belongToAnyOf(HeldNameRelease.class))
                .or(type(DurableFiles.class))
                .or(type(DurableFiles.Readers.class))
                .or(type(dev.swarm.core.Sha256.class))
                .or(type(dev.swarm.host.IoFutures.class))
                .or(type(dev.swarm.host.SystemClock.class))
                .or(type(TextFileReader.class))
                .or(type(dev.swarm.host.tls.UserCredential.class)))
        .because("its class path has nothing else, and every command waits for what it loads")
        .check(imported);
  }

  @Test
  void engineApiHttpAndProxyPackagesDoNotDependOnHigherLayers() {
    noClasses()
        .that()
        .resideInAPackage("dev.swarm.cli.daemon.api.http")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("dev.swarm.cli.daemon.api.proxy", "dev.swarm.cli.daemon.api.routes..")
        .check(imported);
    noClasses()
        .that()
        .resideInAPackage("dev.swarm.cli.daemon.api.proxy")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.swarm.cli.daemon.api.routes..")
        .check(imported);
  }

  @Test
  void packagesHaveNoCycles() {
    slices()
        .assignedFrom(new PackageSlices("dev[.]swarm[.](.+)"))
        .should()
        .beFreeOfCycles()
        // The manual shows this error in the topmost package, and all Compose packages throw it.
        .ignoreDependency(alwaysTrue(), belongToAnyOf(ComposeError.class))
        .check(imported);
  }

  @Test
  void endToEndFixturesDoNotDependOnTheScenarios() {
    noClasses()
        .that()
        .resideInAPackage("dev.swarm.cli.e2e.lab")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.swarm.cli.e2e.stories")
        .check(new ClassFileImporter().importPackages("dev.swarm.cli.e2e"));
  }

  @Test
  void onlyExemptClassesUseClocksRandomnessOrThreadsDirectly() {
    classes().should(new NoDirectClockRandomOrThreadUse()).check(imported);
  }

  @Test
  void onlyTheDaemonRegistersASecurityProvider() {
    noClasses()
        .that()
        .doNotHaveSimpleName("NativeCryptoInstaller")
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("java.security.Security")
        .because("a library must not change the providers of the JVM that embeds it")
        .check(imported);
  }

  @Test
  void librariesDoNotUseTheTimerOfCompletableFuture() {
    noClasses()
        .that()
        .resideOutsideOfPackage("dev.swarm.cli..")
        .should()
        .accessTargetWhere(
            target(nameMatching("orTimeout|completeOnTimeout|delayedExecutor|systemScheduler")))
        .because("it needs the common pool: use Timeouts")
        .check(imported);
  }

  @Test
  void everyClassExemptFromTheClockAndThreadRuleExists() {
    EXEMPT_CLASSES.forEach(imported::get);
  }

  /**
   * Names a class's slice after the first group of a pattern for its package. ArchUnit's own {@code
   * matching} compiles its pattern again for every dependency, which is slow.
   */
  private static final class PackageSlices implements SliceAssignment {
    private final Pattern packages;

    PackageSlices(String packages) {
      this.packages = Pattern.compile(packages);
    }

    @Override
    public SliceIdentifier getIdentifierOf(JavaClass type) {
      Matcher name = packages.matcher(type.getPackageName());
      return name.matches() ? SliceIdentifier.of(name.group(1)) : SliceIdentifier.ignore();
    }

    @Override
    public String getDescription() {
      return packages.pattern();
    }
  }

  private static final class NoDirectClockRandomOrThreadUse extends ArchCondition<JavaClass> {
    private static final Map<String, Set<String>> METHODS =
        Map.of(
            "java.time.Instant", Set.of("now"),
            "java.time.Clock", Set.of("systemUTC", "systemDefaultZone", "system"),
            "java.lang.System", Set.of("nanoTime", "currentTimeMillis"),
            "java.lang.Math", Set.of("random"),
            "java.util.UUID", Set.of("randomUUID"),
            "java.util.concurrent.ThreadLocalRandom", Set.of("current"),
            "java.util.random.RandomGenerator", Set.of("getDefault", "of"),
            "java.lang.Thread", Set.of("ofPlatform", "ofVirtual", "startVirtualThread"),
            "java.util.concurrent.ForkJoinPool", Set.of("commonPool"));
    private static final Set<String> CONSTRUCTORS =
        Set.of(
            "java.util.Random",
            "java.util.SplittableRandom",
            "java.security.SecureRandom",
            "java.lang.Thread",
            "java.util.Timer",
            "java.util.concurrent.ThreadPoolExecutor",
            "java.util.concurrent.ScheduledThreadPoolExecutor",
            "java.util.concurrent.ForkJoinPool");

    private NoDirectClockRandomOrThreadUse() {
      super("take time, chance and threads from ports");
    }

    @Override
    public void check(JavaClass type, ConditionEvents events) {
      String top = type.getName().split("\\$", 2)[0];
      if (EXEMPT_CLASSES.contains(top)) {
        return;
      }
      for (JavaAccess<?> access : type.getAccessesFromSelf()) {
        if (isForbidden(access)) {
          events.add(SimpleConditionEvent.violated(type, access.getDescription()));
        }
      }
    }

    private static boolean isForbidden(JavaAccess<?> access) {
      String owner = access.getTargetOwner().getName();
      String member = access.getTarget().getName();
      return member.equals("<init>")
          ? CONSTRUCTORS.contains(owner)
          : METHODS.getOrDefault(owner, Set.of()).contains(member)
              || owner.equals("java.util.concurrent.Executors");
    }
  }
}
