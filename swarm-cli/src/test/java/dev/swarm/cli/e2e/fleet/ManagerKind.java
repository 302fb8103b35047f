package dev.swarm.cli.e2e.fleet;

import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.e2e.lab.Host;

/** The manager implementations, and how to control each on a host. */
enum ManagerKind {
  /** The packaged daemon. It needs no container engine, because the managers run no tasks. */
  SWARM,
  /** The daemon of the distribution in {@link FleetSettings#other}. */
  OTHER,
  /** The newest Docker Engine. Only dockerd is measured, without containerd. */
  DOCKER {
    @Override
    void launch(Host host, String javaOptions) {
      host.engine().launch();
    }

    @Override
    void kill(Host host) {
      host.engine().kill();
    }

    @Override
    ProcessHandle process(Host host) {
      return ProcessHandle.of(host.engine().pid()).orElseThrow();
    }

    @Override
    Endpoint endpoint(Host host) {
      return Endpoint.parse(host.engine().url());
    }
  };

  /** Starts the manager's process without waiting until it responds. */
  void launch(Host host, String javaOptions) {
    host.daemon()
        .with("SWARM_DAEMON_JAVA_OPTS", javaOptions)
        .launch("--engine", "none", "--runtime", "process", "--process-user", "nobody");
  }

  /** Kills the manager's process with SIGKILL. */
  void kill(Host host) {
    host.daemon().kill();
  }

  ProcessHandle process(Host host) {
    return ProcessHandle.of(host.daemon().pid()).orElseThrow();
  }

  Endpoint endpoint(Host host) {
    return Endpoint.parse(host.daemon().url());
  }
}
