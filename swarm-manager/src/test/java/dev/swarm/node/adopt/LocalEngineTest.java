package dev.swarm.node.adopt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.api.Privilege;
import dev.swarm.core.model.AnonymousData;
import dev.swarm.testing.DockerDirectoryWriter;
import dev.swarm.testing.DockerStateBuilder;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.os.ForeignTree;
import dev.swarm.worker.runtime.host.EngineHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A temporary directory replaces the root of the file system. */
class LocalEngineTest implements EngineHost {
  private final Path root;
  private final LocalEngine engine;
  private final List<Path> cleaned = new ArrayList<>();
  private Optional<JsonNode> info = Optional.empty();
  private int connections;

  LocalEngineTest(@TempDir Path directory) throws IOException {
    root = directory.toRealPath();
    engine = new LocalEngine(this, root);
  }

  @Override
  public Optional<Path> socket() {
    return Optional.of(root.resolve("run/docker.sock"));
  }

  @Override
  public Set<Privilege> privileges() {
    return Set.of();
  }

  @Override
  public boolean providesOverlays() {
    return true;
  }

  @Override
  public boolean gossips() {
    return false;
  }

  @Override
  public Optional<JsonNode> info() {
    connections++;
    return info;
  }

  @Override
  public List<AnonymousData> anonymousData() {
    return List.of();
  }

  @Override
  public void removeSwarmModeLeftovers(Path execRoot) {
    cleaned.add(execRoot);
  }

  private void write(String path, String content) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    Files.writeString(root.resolve(path), content);
  }

  private void answer(Path dataRoot, String swarmState) {
    ObjectNode reply = new ObjectMapper().createObjectNode();
    reply.put("DockerRootDir", dataRoot.toString());
    reply.putObject("Swarm").put("LocalNodeState", swarmState);
    info = Optional.of(reply);
  }

  private void startDockerd(String... flags) throws IOException {
    write("proc/self/status", "Uid:\t0");
    write("proc/7/status", "Uid:\t0");
    write("proc/7/stat", "7 (dockerd) " + "0 ".repeat(30));
    write("proc/7/cmdline", "dockerd\0" + String.join("\0", flags));
  }

  private DockerSource locate() {
    return DockerSource.locate(AdoptRequest.defaults(), Optional.empty(), engine.observe());
  }

  @Test
  void dataRootIsTheLastSeenOrTheConfiguredOrTheDefaultOne() throws IOException {
    assertEquals(root.resolve("var/lib/docker"), engine.observe().dataRoot());
    write("etc/docker/daemon.json", "{\"data-root\": \"/configured\"}");
    assertEquals(Path.of("/configured"), engine.observe().dataRoot());

    answer(Path.of("/seen"), "active");
    engine.observe();
    info = Optional.empty();
    assertEquals(Path.of("/seen/swarm"), engine.observe().swarmDirectory());
  }

  @Test
  void disabledGossipLimitsOverlaysOnlyBesideDockerEngineNodes() {
    assertEquals(Optional.empty(), engine.overlayLimitation(false));
    assertTrue(engine.overlayLimitation(true).orElseThrow().contains("--no-gossip"));
  }

  @Test
  void missingDefaultDirectoryGivesAnErrorThatNamesTheFlag() {
    var error = assertThrows(InvalidRequestException.class, this::locate);

    assertTrue(error.commandLineMessage().contains("--from"));
  }

  @Test
  void lockedOrStartingEngineUsesItsDirectoryAlthoughItHoldsNoFileLock() throws IOException {
    Path dataRoot = root.resolve("data");
    DockerDirectoryWriter.of(new DockerStateBuilder("127.0.0.1:2377").build())
        .write(dataRoot.resolve("swarm"));
    answer(dataRoot, "locked");
    assertTrue(locate().isUsedBy(engine.observe()));

    info = Optional.empty();
    assertFalse(locate().isUsedBy(engine.observe()));

    startDockerd("--data-root", dataRoot.toString());
    assertTrue(locate().isUsedBy(engine.observe()));
  }

  @Test
  void socketHeldBySystemdIsNotConnectedToWhileTheEngineIsStopped() throws IOException {
    write("run/docker.sock", "");
    write("run/systemd/system/unit", "");
    write(
        "proc/net/unix",
        "0000: 00000002 00000000 00010000 0001 01  4711 " + root.resolve("run/docker.sock"));

    assertTrue(engine.observe().activatable());
    assertEquals(0, connections);

    startDockerd();
    assertFalse(engine.observe().activatable());
    assertEquals(1, connections);
  }

  @Test
  void leftoversAreRemovedOnlyIfTheEngineIsStoppedOrInNoSwarm() throws IOException {
    startDockerd("--exec-root=/run/engine");
    engine.removeSwarmModeLeftovers();
    answer(root, "active");
    engine.removeSwarmModeLeftovers();
    assertEquals(List.of(), cleaned);

    answer(root, "inactive");
    engine.removeSwarmModeLeftovers();
    info = Optional.empty();
    ForeignTree.delete(root.resolve("proc/7"));
    engine.removeSwarmModeLeftovers();
    assertEquals(List.of(Path.of("/run/engine"), Path.of("/run/engine")), cleaned);
  }
}
