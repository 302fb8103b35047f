package dev.swarm.cli.node.daemon;

import dev.swarm.cli.node.engineapi.routes.LocalNode;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.port.EventLoop;
import dev.swarm.manager.Manager;
import dev.swarm.manager.ManagerOptions;
import dev.swarm.manager.metrics.Measures;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the manager on this node for as long as the node's certificate makes it one: starts it on a
 * promotion and ends it on a demotion. When the others take it out of their log the certificate is
 * asked for anew, and says whether that is for good.
 */
final class OwnManager implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OwnManager.class);

  private final NodeDirectory directory;
  private final MembershipFiles files;
  private final IdentityHolder identity;
  private final Supplier<NodeDirectory.State> state;
  private final EventLoop loop;
  private final Measures measures;
  private final Surroundings surroundings;
  private final Supervised<Manager> supervised;

  /** Those who live with the manager. Neither method may block. */
  interface Surroundings {
    /** The manager came or went because of the role. */
    void changed();

    /** Only a new certificate tells whether this node is still to be a manager. */
    void askForRole();
  }

  /**
   * @param measures is told what the manager does
   * @param blocking where a manager is started and stopped after a change of role
   */
  OwnManager(
      NodeDirectory directory,
      IdentityHolder identity,
      Supplier<NodeDirectory.State> state,
      MembershipFiles files,
      Measures measures,
      EventLoop loop,
      Executor blocking,
      Surroundings surroundings) {
    this.directory = directory;
    this.identity = identity;
    this.state = state;
    this.files = files;
    this.measures = measures;
    this.loop = loop;
    this.surroundings = surroundings;
    supervised = new Supervised<>(new Life(), loop, blocking);
  }

  boolean isWanted() {
    return identity.current().role() == NodeRole.MANAGER;
  }

  Optional<Manager> get() {
    return supervised.get();
  }

  /** Why it is not as it should be, for people; empty if it is. */
  String problem() {
    return supervised.problem();
  }

  /** Whether the others took it out of their log, and no new certificate has come since. */
  boolean awaitsRole() {
    return supervised.awaitsWord();
  }

  /**
   * @param how it begins, where it is more than going on with its log
   */
  Manager start(UnaryOperator<ManagerOptions> how) throws IOException {
    Manager started = started(how.apply(options()));
    supervised.adopt(started);
    return started;
  }

  private ManagerOptions options() {
    ManagerOptions options =
        ManagerOptions.onDisk(
                identity,
                directory.manager(),
                NodeAddresses.listen(state.get().listen()),
                HostPort.exact(state.get().advertise()))
            .withManagers(() -> state.get().managers().stream().map(LocalNode.Peer::addr).toList())
            .withLock(files.unlockKey(), files::encryptWith);
    return TestSwitches.certificateValidity().map(options::withCertificateValidity).orElse(options);
  }

  private Manager started(ManagerOptions options) throws IOException {
    Manager started = Manager.start(options, measures);
    TestSwitches.rotateCertificates(started.requests(), loop);
    return started;
  }

  /** Brings the manager into line with the node's role; returns at once. */
  void follow() {
    supervised.follow();
  }

  private final class Life implements Supervised.Life<Manager> {
    @Override
    public boolean isWanted() {
      return OwnManager.this.isWanted();
    }

    @Override
    public Manager start(boolean again) throws IOException {
      try {
        Manager started = started(again ? options().comingBack() : options());
        LOG.info("this node is now a manager");
        return started;
      } catch (IOException e) {
        throw new IOException("cannot change this node's role: " + e.getMessage(), e);
      }
    }

    @Override
    public CompletionStage<Void> ended(Manager running) {
      return running
          .ended()
          .exceptionally(
              failure -> {
                Throwable why = failure.getCause() == null ? failure : failure.getCause();
                throw new IllegalStateException("the manager stopped: " + why.getMessage(), why);
              });
    }

    @Override
    public void stop(Manager running) {
      running.close();
    }

    @Override
    public void clear() throws IOException {
      files.deleteManager();
      LOG.info("this node is now a worker");
    }

    @Override
    public void told() {
      surroundings.askForRole();
    }

    @Override
    public void changed() {
      surroundings.changed();
    }

    @Override
    public void failed(String why, Duration pause) {
      LOG.error("{}; retrying in {} s", why, pause.toSeconds());
    }
  }

  @Override
  public void close() {
    supervised.close();
  }
}
