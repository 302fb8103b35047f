package dev.swarm.cli.daemon.api;

import dev.swarm.core.loop.adopt.RevertPreview;
import dev.swarm.node.adopt.AdoptRequest;
import dev.swarm.node.adopt.Adoption;
import dev.swarm.node.adopt.AdoptionPreview;
import dev.swarm.node.adopt.AdoptionStatus;
import docker.swarmkit.v1.NodeRole;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/** Records the calls that it receives, and answers as a Docker worker that was never adopted. */
record FakeAdoption(Queue<Object> requests) implements Adoption {
  @Override
  public AdoptionPreview check(AdoptRequest request) {
    requests.add(request);
    return new AdoptionPreview(
        Path.of("/d/swarm"),
        Path.of("/d/swarm.adopted"),
        NodeRole.WORKER,
        "c1",
        "n2",
        "10.0.0.2",
        false,
        List.of(),
        Optional.empty());
  }

  @Override
  public AdoptionStatus adopt(AdoptRequest request) {
    return recorded(request);
  }

  @Override
  public AdoptionStatus status() {
    return recorded("status");
  }

  @Override
  public RevertPreview previewRevert(String unlockKey) {
    requests.add("preview " + unlockKey);
    return new RevertPreview(
        "n2", false, "/d/swarm", true, List.of(), List.of(), List.of(), List.of());
  }

  @Override
  public AdoptionStatus revert(String unlockKey) {
    return recorded("revert " + unlockKey);
  }

  @Override
  public AdoptionStatus finish() {
    return recorded("finish");
  }

  private AdoptionStatus recorded(Object request) {
    requests.add(request);
    return new AdoptionStatus(
        AdoptionStatus.Phase.NONE, Optional.empty(), List.of(), false, Optional.empty(), "");
  }
}
