package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.model.PushedImage;
import dev.swarm.host.registry.Credentials;
import dev.swarm.v1.BlobChunk;
import dev.swarm.worker.agent.task.AssignmentSet;
import dev.swarm.worker.api.ImagePulls;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.driver.docker.FakeDocker.Request;
import dev.swarm.worker.driver.secret.SecretFiles;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.ImageStore;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ExtendedImageStore;
import dev.swarm.worker.os.MemoryDisk;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ImagePullerTest {
  private static final String IMAGE = "r.example/app:1";
  private static final String DIGEST = "sha256:" + "ab".repeat(32);
  private static final Reply PULLED = Reply.ok("{\"status\":\"Downloaded newer image\"}");
  private static final Reply DENIED = new Reply(500, "{\"message\":\"unauthorized: expired\"}");
  private static final String NODE_AUTH =
      new Credentials("r.example", "node", "node-secret", "", "").encoded();

  @TempDir Path directory;
  private final AtomicLong nanos = new AtomicLong();
  private final Semaphore clockReads = new Semaphore(0);
  private final CompletableFuture<Void> asked = new CompletableFuture<>();
  private final CompletableFuture<Reply> slowReply = new CompletableFuture<>();
  private FakeDocker docker;
  private DockerEngine engine;
  private int tasks;
  private volatile Function<Request, Reply> registry = request -> PULLED;
  private volatile boolean local;
  private volatile String images = "[]";

  private final class ManualClock implements Clock {
    @Override
    public Instant now() {
      return Instant.EPOCH;
    }

    @Override
    public long nanoTime() {
      long now = nanos.get();
      clockReads.release();
      return now;
    }
  }

  @BeforeEach
  void start() throws IOException {
    docker = new FakeDocker(directory);
    docker.answer = request -> Optional.of(answer(request));
    engine =
        new DockerEngine(
            docker.address(),
            () -> "n1",
            new SecretFiles(directory.resolve("s")),
            new ManualClock(),
            false,
            Optional.empty(),
            ImagePulls.UNWATCHED,
            Optional.of(new NodeCredentials(directory, Map.of("PATH", directory.toString()))),
            Set.of(),
            new MemoryDisk());
  }

  @AfterEach
  void stop() throws IOException {
    slowReply.complete(DENIED);
    engine.close();
    docker.close();
  }

  private Reply answer(Request request) {
    if (request.is("POST", "/images/create")) {
      return registry.apply(request);
    } else if (request.is("GET", "/images/json")) {
      return Reply.ok(images);
    } else if (request.is("GET", "/images/")) {
      return local ? Reply.ok("{}") : new Reply(404, "{\"message\":\"No such image\"}");
    } else if (request.is("POST", "/containers/create")) {
      return new Reply(201, "{\"Id\":\"c1\"}");
    } else if (request.is("GET", "/containers/c1/json")) {
      return Reply.ok("{\"Id\":\"c1\",\"State\":{\"Status\":\"running\",\"Running\":true}}");
    }
    return Reply.ok("[]");
  }

  private Task.Builder task(String image) {
    Task.Builder task = Task.newBuilder().setId("t" + ++tasks).setServiceId("web").setSlot(1);
    task.getSpecBuilder()
        .getContainerBuilder()
        .setImage(image)
        .getPullOptionsBuilder()
        .setRegistryAuth("stored");
    return task;
  }

  private CompletableFuture<Unit> prepare(Task.Builder task) {
    return engine.prepare(task.build(), AssignmentSet.EMPTY).toCompletableFuture();
  }

  private String rejection(String image) {
    CompletableFuture<Unit> prepared = prepare(task(image));
    EngineException failure =
        assertInstanceOf(
            EngineException.class,
            assertThrows(CompletionException.class, prepared::join).getCause());
    assertFalse(failure.isAway());
    assertEquals(List.of(), created());
    return String.valueOf(failure.getMessage());
  }

  @Test
  void aPushedImageIsReachedOnlyByItsPushedName() {
    String name = "127.0.0.1:40000/pushed.swarm/app@" + DIGEST;
    String details = "{\"RepoDigests\":[\"" + name + "\"]}";
    registry = request -> DENIED;
    String ofUnknownId = rejection("abababab");
    images = "[" + details + "]";
    docker.answer =
        request ->
            Optional.of(
                request.is("GET", "/images/")
                        && !request.is("GET", "/images/json")
                        && !request.is("GET", "/images/other")
                    ? Reply.ok(details)
                    : answer(request));
    for (String image : List.of(name, DIGEST, "other@" + DIGEST)) {
      assertEquals("No such image: " + image, rejection(image));
    }
    assertEquals(ofUnknownId, rejection("abababab"));
    String shown = PushedImage.publicDigest(DIGEST);
    assertTrue(rejection("other@" + shown).startsWith("pull failed: unauthorized"));
    prepare(task("pushed.swarm/app:1@" + shown)).join();
    assertEquals(List.of(name), created());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pushedImagesCostOneListingAndArePulledOnlyWhenMissing(boolean builtHere) {
    Map<String, ByteString> manifests = new HashMap<>();
    for (String version : List.of("1", "2")) {
      ByteString manifest =
          ByteString.copyFromUtf8(
              "{\"v\":%s,\"config\":{\"digest\":\"%s\"}}".formatted(version, DIGEST));
      manifests.put(PushedImage.publicDigest(PushedImage.digestOf(manifest)), manifest);
    }
    AgentLink.BlobReader reader =
        request ->
            CompletableFuture.completedFuture(
                BlobChunk.newBuilder().setData(manifests.get(request.getDigest())).build());
    AgentLink link =
        (AgentLink)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {AgentLink.class},
                (proxy, method, arguments) -> method.getName().equals("equals") ? false : reader);
    String details = "{\"Id\":\"" + DIGEST + "\"}";
    local = builtHere;
    registry =
        request -> {
          local = true;
          return PULLED;
        };
    docker.answer =
        request ->
            Optional.of(
                local && request.is("GET", "/images/") && !request.is("GET", "/images/json")
                    ? Reply.ok(details)
                    : answer(request));
    ImageStore store = engine.images().orElseThrow();
    ((ExtendedImageStore) store).fetchPushedThrough(() -> Optional.of(link));

    for (String digest : manifests.keySet()) {
      prepare(task("pushed.swarm/app:1@" + digest)).join();
      prepare(task("pushed.swarm/app:2@" + digest)).join();
    }
    assertEquals(2, pulls().size());
    assertEquals(
        1, docker.requests.stream().filter(request -> request.is("GET", "/images/json")).count());
    images = "[" + details + "]";
    assertEquals(
        !builtHere, store.listImages().toCompletableFuture().join().getImages(0).getPulled());

    local = false;
    docker.answer =
        request ->
            Optional.of(
                request.is("GET", "/images/")
                    ? new Reply(500, "{\"message\":\"failed to read config\"}")
                    : answer(request));
    prepare(task("pushed.swarm/app:3@" + manifests.keySet().iterator().next())).join();
    assertEquals(3, pulls().size());
  }

  private List<String> created() {
    return docker.requests.stream()
        .filter(request -> request.is("POST", "/containers/create"))
        .map(request -> request.body().path("Image").asText())
        .toList();
  }

  private List<String> pulls() {
    return docker.requests.stream()
        .filter(request -> request.is("POST", "/images/create"))
        .map(ImagePullerTest::auth)
        .toList();
  }

  private static String auth(Request request) {
    return request.headers().stream()
        .filter(line -> line.startsWith(Credentials.HEADER))
        .map(line -> line.split(": ", 2)[1])
        .findFirst()
        .orElse("");
  }

  private void nodeConfig(String json) throws IOException {
    Files.writeString(directory.resolve("config.json"), json.replace('\'', '"'));
  }

  private void nodeHelper(String script) throws IOException {
    nodeConfig("{'credHelpers':{'r.example':'test'}}");
    Path helper = directory.resolve("docker-credential-test");
    Files.writeString(helper, "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(helper, PosixFilePermissions.fromString("rwx------"));
  }

  private CompletableFuture<Unit> prepareWithSlowRegistry(Duration wait) {
    registry =
        request -> {
          asked.complete(null);
          return slowReply.join();
        };
    CompletableFuture<Unit> prepared = prepare(task(IMAGE));
    asked.join();
    nanos.addAndGet(wait.toNanos());
    return prepared;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"errorDetail\":{\"message\":\"toomanyrequests: rate limit\"}}",
        "{\"error\":\"toomanyrequests: rate limit\"}"
      })
  void anErrorInTheProgressStreamRejectsTheTaskWithItsReason(String error) {
    registry = request -> Reply.ok("{\"status\":\"Pulling from app\"}\n" + error);
    assertEquals(
        "pull failed: toomanyrequests: rate limit (image r.example/app:1)", rejection(IMAGE));
  }

  @Test
  void pullErrorStatusRejectsTaskWithErrorMessage() {
    registry = request -> DENIED;
    assertEquals("pull failed: unauthorized: expired (image r.example/app:1)", rejection(IMAGE));
    assertEquals(List.of("stored"), pulls(), "the node has no credentials for this registry");
  }

  @Test
  void pullErrorOmitsRequestDetailsAndUrlSignatures() {
    assertEquals(
        "no basic auth credentials",
        PullFailure.of("Head \"http://r:5000/v2/app/manifests/1\": no basic auth credentials")
            .reason());
    assertEquals("unauthorized", PullFailure.of("Get https://r:5000/v2/: unauthorized").reason());
    assertEquals(
        "pull access denied",
        PullFailure.of("failed to resolve reference \"r/app:1\": pull access denied").reason());
    assertEquals(
        "download failed: Get \"https://blobs/x\": EOF",
        PullFailure.of("download failed: Get \"https://blobs/x?Signature=abc\": EOF").reason());
  }

  @Test
  void pullErrorOmitsEphemeralPorts() {
    assertEquals(
        "lookup r: read: connection refused",
        PullFailure.of("lookup r: read udp 127.0.0.1:45664->127.0.0.1:53: read: connection refused")
            .reason());
  }

  @Test
  void aStalledPullClosesItsConnectionToTheEngine() throws IOException {
    Path socket = directory.resolve("hung.sock");
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        EngineApi api = new EngineApi(URI.create("unix://" + socket))) {
      server.bind(UnixDomainSocketAddress.of(socket));
      ImagePullClient downloads = new ImagePullClient(api, threads, new ManualClock());
      CompletableFuture<Optional<PullFailure>> pull =
          CompletableFuture.supplyAsync(() -> downloads.pull(IMAGE, ""), threads);
      try (InputStream request = Channels.newInputStream(server.accept())) {
        assertEquals('P', request.read());
        nanos.addAndGet(PullStallDetector.FIRST_MESSAGE_TIMEOUT.toNanos());
        assertTrue(pull.join().isPresent());
        assertTrue(request.readAllBytes().length > 0, "returns only when the client has closed");
      }
    }
  }

  @Test
  void slowPullCompletesWithoutFallingBackToLocalImage() throws InterruptedException {
    local = true;
    CompletableFuture<Unit> prepared =
        prepareWithSlowRegistry(PullStallDetector.FIRST_MESSAGE_TIMEOUT.minusSeconds(1));
    clockReads.drainPermits();
    clockReads.acquire(3);
    assertEquals(List.of(), created(), "after several stall checks");
    slowReply.complete(PULLED);
    assertEquals(List.of(), prepared.join().warnings());
  }

  @Test
  void aStalledPullRejectsTheTaskWithoutALocalImage() {
    CompletableFuture<Unit> prepared =
        prepareWithSlowRegistry(PullStallDetector.FIRST_MESSAGE_TIMEOUT);
    String error = String.valueOf(assertThrows(CompletionException.class, prepared::join));
    assertTrue(error.contains("pull failed: the registry did not answer within 60 s"), error);
  }

  @Test
  void aStalledPullFallsBackToTheLocalImageWithAWarning() {
    local = true;
    assertEquals(
        List.of(
            "using the local image r.example/app:1, which may be outdated, because the pull"
                + " failed: the registry did not answer within 60 s"),
        prepareWithSlowRegistry(PullStallDetector.FIRST_MESSAGE_TIMEOUT).join().warnings());
  }

  @Test
  void localImageFallbackWarningIsRepeatedWhenTaskStarts() {
    local = true;
    registry = request -> DENIED;
    Task.Builder task = task(IMAGE);
    List<String> warnings = prepare(task).join().warnings();
    assertEquals(1, warnings.size());
    assertEquals(warnings, engine.start(task.build()).toCompletableFuture().join().warnings());
  }

  @Test
  void failedPullIsNotRetriedUntilServiceUpdateOrFallbackExpiry() {
    local = true;
    registry = request -> DENIED;
    List<String> warnings = prepare(task(IMAGE)).join().warnings();
    registry = request -> PULLED;
    assertEquals(warnings, prepare(task(IMAGE)).join().warnings());
    assertEquals(1, pulls().size());

    Task.Builder updated = task(IMAGE);
    updated.getSpecVersionBuilder().setIndex(2);
    assertEquals(List.of(), prepare(updated).join().warnings());
    assertEquals(2, pulls().size());

    nanos.addAndGet(ImagePuller.FALLBACK_REUSE.toNanos());
    assertEquals(List.of(), prepare(task(IMAGE)).join().warnings());
    assertEquals(3, pulls().size());
  }

  @Test
  void aLocalPinnedImageAndAnImageIdAreNotPulled() {
    local = true;
    assertEquals(List.of(), prepare(task(IMAGE + "@" + DIGEST)).join().warnings());
    assertEquals(List.of(), prepare(task(DIGEST)).join().warnings());
    assertEquals(List.of(), pulls());
  }

  @Test
  void failedPullByDigestUsesLocalImageWithSameDigest() {
    registry = request -> DENIED;
    images = "[{\"RepoDigests\":[\"r.example/app@sha256:" + "cd".repeat(32) + "\"]}]";
    assertTrue(rejection(IMAGE + "@" + DIGEST).startsWith("pull failed: unauthorized"));

    images = "[{\"RepoDigests\":null},{\"RepoDigests\":[\"mirror/app@" + DIGEST + "\"]}]";
    String warning = prepare(task(IMAGE + "@" + DIGEST)).join().warnings().getFirst();
    assertTrue(warning.contains("mirror/app@" + DIGEST + ", which has the same digest"), warning);

    images = "[{\"Id\":\"" + DIGEST + "\"}]";
    prepare(task(IMAGE + "@" + DIGEST)).join();
    assertEquals(List.of("mirror/app@" + DIGEST, DIGEST), created());
  }

  @Test
  void pullWithRejectedTokenIsRetriedWithNodeCredentials() throws IOException {
    nodeHelper("echo '{\"Username\":\"node\",\"Secret\":\"node-secret\"}'");
    registry = request -> auth(request).equals(NODE_AUTH) ? PULLED : DENIED;
    assertEquals(List.of(), prepare(task(IMAGE)).join().warnings());
    assertEquals(List.of("stored", NODE_AUTH), pulls());
  }

  @Test
  void pullFallsBackToNodeCredentialsOnlyIfTheirRegistryDeniesAccess() throws IOException {
    nodeConfig("{'auths':{'r.example':{'username':'node','password':'node-secret'}}}");
    registry = request -> DENIED;
    rejection("other.example/app:1");
    registry = request -> new Reply(500, "{\"message\":\"dial tcp 10.0.0.1:443: i/o timeout\"}");
    rejection(IMAGE);
    registry = request -> PULLED;
    prepare(task(IMAGE)).join();
    assertEquals(List.of("stored", "stored", "stored"), pulls());
  }

  @Test
  void errorOfFailedPullAndRetryDoesNotLeakCredentials() throws IOException {
    registry = request -> DENIED;
    nodeConfig("{'auths':{'r.example':{'username':'node','password':'node-secret'}}}");
    assertEquals(
        "pull failed: unauthorized: expired; with the node's credentials: unauthorized: expired"
            + " (image r.example/app:1)",
        rejection(IMAGE));

    nodeHelper("echo hunter2; echo hunter2 >&2; exit 3");
    String failedHelper = rejection(IMAGE);
    assertTrue(failedHelper.contains("docker-credential-test exited with code 3"), failedHelper);

    nodeConfig("{'auths': hunter2}");
    String malformed = rejection(IMAGE);
    assertTrue(malformed.contains("config.json is not a valid JSON object"), malformed);
    assertFalse((failedHelper + malformed).contains("hunter2"));
  }
}
