package dev.swarm.cli.daemon.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.FakeSleeper;
import dev.swarm.cli.client.command.framework.CommandContext.ClientEnvironment;
import dev.swarm.node.client.NotFoundException;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.node.client.Volumes;
import dev.swarm.v1.ListVolumesRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.RemoveVolumeResponse;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.ResolveVolumeResponse;
import dev.swarm.v1.VolumeCopy;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.VolumeMove;
import dev.swarm.v1.VolumeMove.State;
import dev.swarm.v1.VolumeReference;
import dev.swarm.worker.api.ConflictException;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmException;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.SequenceInputStream;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the volume commands through the real HTTP routes, and the Java client, on a fake leader.
 */
@Timeout(60)
class VolumeClientsTest {
  private static final Status NO_LEADER = Status.UNAVAILABLE.withDescription("no leader");
  private static final Status HAS_DATA = Status.FAILED_PRECONDITION.withDescription("pg has data");
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Exceeds the flow control window and the size limit of a JSON request. */
  private final byte[] archive = new byte[5 << 20];

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private OutputStream stdout = out;
  private InputStream stdin = InputStream.nullInputStream();
  private boolean terminal;

  @TempDir Path directory;
  private ApiServerFixture api;
  private FakeVolumes leader;
  private Volumes volumes;

  @BeforeEach
  void start() throws IOException {
    api = new ApiServerFixture(directory);
    leader = api.leader.volumes;
    volumes = SwarmClient.of(api.leader.channel()).volumes();
    new Random(1).nextBytes(archive);
    leader.archive = archive;
  }

  @AfterEach
  void stop() throws IOException {
    api.close();
  }

  /** Runs {@code swarm volume ARGUMENTS} and checks its exit code. */
  private void run(int code, String arguments, Object... answers) {
    out.reset();
    err.reset();
    leader.answers.addAll(List.of(answers));
    int actual =
        CommandDispatcher.run(
            List.of(("volume " + arguments).split(" ")),
            "unix://" + api.client.socket(),
            new ClientEnvironment(
                new PrintStream(stdout, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                stdin,
                Map.of(),
                InstantSource.system(),
                new FakeSleeper(),
                terminal));
    assertEquals(code, actual, err.toString(UTF_8));
  }

  private void assertError(String words) {
    assertTrue(err.toString(UTF_8).contains(words), err.toString(UTF_8));
  }

  private void assertRequest(Class<? extends Message> type, String text) {
    assertEquals(
        text,
        TextFormat.printer().emittingSingleLine(true).printToString(api.leader.last(type)).strip());
  }

  private static VolumeMove move(State state, long sent, String message) {
    return VolumeMove.newBuilder()
        .setId("m1")
        .setName("pg")
        .setSourceNodeId("n1")
        .setSourceNodeName("a")
        .setDestinationNodeName("b")
        .setState(state)
        .setEnded(List.of(State.DONE, State.FAILED, State.CANCELLED).contains(state))
        .setMessage(message)
        .setSentBytes(sent)
        .setTotalBytes(1000)
        .build();
  }

  private static VolumeMove copying(long sent) {
    return move(State.COPYING, sent, "copying");
  }

  private static ListVolumesResponse copies() {
    VolumeCopy.Builder copy = VolumeCopy.newBuilder().setName("pg").addServices("db");
    return ListVolumesResponse.newBuilder()
        .addCopies(
            copy.clone()
                .setNodeName("a")
                .setDriver("local")
                .setState(VolumeCopy.State.CURRENT)
                .setSizeBytes(0)
                .setDataLeftOn("c")
                .addNotes("started without the data on c")
                .setMove(copying(456)))
        .addCopies(copy.clone().setNodeName("c").setState(VolumeCopy.State.LEFT_BEHIND))
        .addWarnings("node c is down")
        .build();
  }

  @Test
  void lsShowsEachCopyAndDistinguishesEmptyFromUnmeasured() {
    run(0, "ls --size --node a", copies());

    assertRequest(ListVolumesRequest.class, "node: \"a\" sizes: true");
    assertEquals(
        List.of(
            "NAME|NODE|DRIVER|STATE|SERVICES|SIZE|KIND|NOTE",
            "pg|a|local|Current|db|0B|started without the data on c; moving to b (45% of 1000B)",
            "pg|c|Left behind|db|N/A"),
        out.toString(UTF_8).lines().map(line -> line.strip().replaceAll("  +", "|")).toList());
    assertError("node c is down");

    run(0, "ls -q", copies());
    assertEquals("pg\n", out.toString(UTF_8));
  }

  @Test
  void inspectPrintsTheCopiesThatExistAndFailsForTheRest() {
    run(1, "inspect -f {{.State}} pg nope", copies(), ListVolumesResponse.getDefaultInstance());

    assertEquals("current\nleft-behind\n", out.toString(UTF_8));
    assertError("no such volume: nope");
  }

  @Test
  void refusalByAnOlderLeaderNamesTheRemedy() {
    run(1, "ls", Status.UNIMPLEMENTED.withDescription("Method not found: Volumes/List"));

    assertError("older version (Method not found: Volumes/List); upgrade all managers");
  }

  @Test
  void rmAndResolveSendTheirFlags() {
    run(1, "rm -f --node a x pg", HAS_DATA, RemoveVolumeResponse.getDefaultInstance());
    assertRequest(RemoveVolumeRequest.class, "volume { name: \"pg\" node: \"a\" } force: true");
    assertEquals("pg\n", out.toString(UTF_8));

    run(0, "resolve --keep c pg", ResolveVolumeResponse.newBuilder().setMessage("kept").build());
    assertRequest(ResolveVolumeRequest.class, "name: \"pg\" keep_node: \"c\"");
    assertEquals("kept\n", out.toString(UTF_8));
  }

  @Test
  void moveShowsProgressAndOutlastsAnElection() {
    run(
        0,
        "move --from a pg b",
        copying(0),
        copying(50),
        NO_LEADER,
        copying(560),
        move(State.FINISHING, 1200, "verifying"),
        move(State.DONE, 1200, "moved"));

    assertRequest(
        MoveVolumeRequest.class, "volume { name: \"pg\" node: \"a\" } destination: \"b\"");
    assertRequest(VolumeReference.class, "name: \"pg\" node: \"n1\"");
    assertEquals(
        """
        Moving volume pg from a to b.
        status: copying
        sent: 0% of 1000B
        sent: 50% of 1000B
        status: verifying
        sent: 100% of 1000B
        Moved volume pg from a to b. To delete the old copy, run 'swarm volume rm --node n1 pg'.
        """,
        out.toString(UTF_8));
  }

  @Test
  void moveSucceedsOnlyWithTheRequestedOutcome() {
    run(1, "move pg b", copying(0), move(State.FAILED, 0, "no space"));
    assertError("cannot move volume pg from a to b: no space");
    run(1, "move pg b", copying(0), move(State.CANCELLED, 0, ""));
    run(1, "move pg b", copying(0), move(State.DONE, 0, "").toBuilder().setId("m2").build());
    assertError("another has started");
    run(0, "move -d pg b", copying(0));
    run(0, "move --cancel pg", copying(0), move(State.CANCELLED, 0, ""));
    run(1, "move --cancel pg", move(State.DONE, 0, ""));
    assertError("it is complete");
    run(1, "move pg");
    assertError("either a destination node or --cancel");
  }

  @Test
  void exportWritesOnlyTheArchiveAndWarnsAboutWriters() throws IOException {
    Path file = directory.resolve("pg.tar");
    run(0, "export --stop --sparse --node a pg -o " + file);
    assertArrayEquals(archive, Files.readAllBytes(file));
    assertRequest(
        VolumeFrame.class,
        "export_request { volume { name: \"pg\" node: \"a\" } stop_writers: true sparse: true }");
    assertEquals("", err.toString(UTF_8));

    leader.writers = List.of("db.1", "odd\r\nname");
    run(0, "export --live pg");
    assertRequest(VolumeFrame.class, "export_request { volume { name: \"pg\" } live: true }");
    assertArrayEquals(archive, out.toByteArray());
    assertError("db.1, odd%0D%0Aname can write to volume pg");
  }

  @Test
  void failedExportLacksTheEndOfTheArchiveAndKeepsTheOldFile() throws IOException {
    leader.failsAtEnd = true;
    run(1, "export pg");
    assertError("the archive is incomplete");
    assertTrue(out.size() < archive.length);

    Path file =
        Files.writeString(Files.createDirectory(directory.resolve("o")).resolve("f"), "old");
    run(1, "export pg -o " + file);
    assertEquals("old", Files.readString(file));
    try (Stream<Path> files = Files.list(file.resolveSibling("."))) {
      assertEquals(1, files.count());
    }

    leader.archive = new byte[1024];
    run(1, "export pg");
    assertError("the node disconnected");
    assertEquals(0, out.size());
  }

  @Test
  void failedExportIsDetectableOnAConnectionThatCloses() throws IOException {
    leader.failsAtEnd = true;
    String request = "POST /swarm/volumes/pg/export HTTP/%s\nHost: x\nConnection: close";
    try (SocketChannel channel = api.send(request.formatted("1.1"))) {
      String response = new String(RawHttpClient.readAll(channel), UTF_8);
      assertTrue(response.contains("Transfer-Encoding: chunked"));
      assertFalse(response.endsWith("\r\n0\r\n\r\n"));
    }
    try (SocketChannel channel = api.send(request.formatted("1.0"))) {
      assertTrue(new String(RawHttpClient.readAll(channel), UTF_8).contains("requires HTTP/1.1"));
    }
  }

  @Test
  void exportFailsOnATerminalAndOnAFailedOutput() throws IOException {
    stdout = OutputStream.nullOutputStream();
    stdout.close();
    run(1, "export pg");
    assertError("cannot write the archive to standard output");

    run(1, "export pg -o " + directory);
    assertError("is not a regular file");

    terminal = true;
    run(1, "export pg");
    assertError("cannot write an archive to a terminal");
  }

  @Test
  void importSendsTheWholeArchiveAndReportsALateFailure() throws Exception {
    run(0, "import --node b pg " + Files.write(directory.resolve("pg.tar"), archive));
    assertArrayEquals(archive, leader.imported.get());
    assertRequest(VolumeFrame.class, "import_request { volume { name: \"pg\" node: \"b\" } }");

    leader.failsAtEnd = true;
    run(1, "import --node b pg -");
    assertError("the node disconnected");
  }

  @Test
  void archiveThatTheNodeRejectsIsABadRequest() throws IOException {
    leader.failsAtEnd = true;
    leader.failure = Status.FAILED_PRECONDITION.withDescription("it is truncated");
    String request = "POST /swarm/volumes/pg/import?node=b HTTP/1.1\nHost: x\nConnection: close";
    try (SocketChannel channel = api.send(request)) {
      String response = new String(RawHttpClient.readAll(channel), UTF_8);
      assertTrue(response.startsWith("HTTP/1.1 400") && response.contains("truncated"), response);
    }
    assertThrows(InvalidRequestException.class, () -> volumes.onNode("b").importFrom("pg", stdin));
  }

  @Test
  void rejectedImportStopsAnEndlessUpload() {
    stdin =
        new ByteArrayInputStream(archive) {
          @Override
          public synchronized int read(byte[] into, int offset, int length) {
            return length;
          }
        };
    run(1, "import --node b pg -", HAS_DATA);
    assertError("pg has data");
  }

  @Test
  void importIsAbandonedIfItsInputFails() throws IOException {
    InputStream failing = InputStream.nullInputStream();
    failing.close();
    stdin = new SequenceInputStream(new ByteArrayInputStream(archive), failing);

    run(1, "import --node b pg -");

    assertThrows(ExecutionException.class, leader.imported::get);
  }

  @Test
  void javaClientWaitsThroughAnElectionAndReportsEachChange() {
    VolumeMove done = move(State.DONE, 1000, "moved");
    leader.answers.addAll(List.of(copying(0), copying(5), NO_LEADER, copying(5), done));
    List<VolumeMove> seen = new ArrayList<>();

    assertEquals(done, volumes.awaitMove(volumes.move("pg", "b"), TIMEOUT, seen::add));
    assertEquals(List.of(copying(5), done), seen);

    leader.answers.add(move(State.FAILED, 0, "no space"));
    assertEquals(
        "cannot move volume pg from a to b: no space",
        assertThrows(SwarmException.class, () -> volumes.awaitMove(done, TIMEOUT, _ -> {}))
            .getMessage());
    leader.answers.add(done.toBuilder().setId("m2").build());
    assertThrows(ConflictException.class, () -> volumes.awaitMove(done, TIMEOUT, _ -> {}));
  }

  @Test
  void javaClientAcceptsAMissingVolumeOnlyAfterALostResponse() {
    assertThrows(NotFoundException.class, () -> volumes.remove("pg"));

    leader.answers.addAll(List.of(NO_LEADER, Status.NOT_FOUND));
    volumes.onNode("a").forceRemove("pg");
    assertRequest(RemoveVolumeRequest.class, "volume { name: \"pg\" node: \"a\" } force: true");
  }

  @Test
  void javaClientTransfersArchivesAndRetriesOnlyTheirStart() throws Exception {
    leader.writers = List.of("db.1");
    leader.answers.add(NO_LEADER);
    assertEquals(List.of("db.1"), volumes.exportLiveTo("pg", out).getWritersList());
    assertArrayEquals(archive, out.toByteArray());
    assertRequest(VolumeFrame.class, "export_request { volume { name: \"pg\" } live: true }");
    var _ = volumes.exportTo("pg", out);
    assertRequest(VolumeFrame.class, "export_request { volume { name: \"pg\" } }");

    volumes.onNode("b").importFrom("pg", new ByteArrayInputStream(archive));
    assertArrayEquals(archive, leader.imported.get());

    leader.answers.add(HAS_DATA);
    assertThrows(InvalidRequestException.class, () -> volumes.importFrom("pg", stdin));
    leader.failsAtEnd = true;
    assertThrows(IOException.class, () -> volumes.exportStoppedTo("pg", out));
  }
}
