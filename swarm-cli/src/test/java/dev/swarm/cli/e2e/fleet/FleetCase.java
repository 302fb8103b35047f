package dev.swarm.cli.e2e.fleet;

import dev.swarm.cli.e2e.fleet.agents.AgentProtocol;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The cases of the benchmark. Each returns the results of its runs. */
enum FleetCase {
  /** SwarmKit agents, first against the daemon and then against Docker Engine. */
  COMPARE {
    @Override
    List<RunResult> run(FleetSettings settings, FleetReport report) throws Exception {
      FleetLoad load = load(settings, AgentProtocol.SWARMKIT, 1, 1, false);
      Set<FleetStep> steps = EnumSet.complementOf(EnumSet.of(FleetStep.HOLD, FleetStep.FAILOVER));
      RunResult swarm = FleetRun.run("swarm", ManagerKind.SWARM, load, steps, settings, report);
      if (!settings.docker()) {
        return List.of(swarm);
      }
      RunResult docker = FleetRun.run("docker", ManagerKind.DOCKER, load, steps, settings, report);
      report.compareWithDocker(swarm, docker);
      return List.of(swarm, docker);
    }
  },
  /** Native agents at the base size and at a multiple of it. */
  SCALE {
    @Override
    List<RunResult> run(FleetSettings settings, FleetReport report) throws Exception {
      FleetLoad base = load(settings, AgentProtocol.NATIVE, 1, 1, false);
      Set<FleetStep> steps = EnumSet.of(FleetStep.IDLE, FleetStep.TASKS, FleetStep.DETECT);
      RunResult small = FleetRun.run("base", ManagerKind.SWARM, base, steps, settings, report);
      int factor = settings.scaleFactor();
      FleetLoad scaled =
          new FleetLoad(
              AgentProtocol.NATIVE,
              1,
              factor * base.agents(),
              1,
              factor * base.tasks(),
              factor * base.parallelism(),
              false);
      steps.add(FleetStep.HOLD);
      RunResult large = FleetRun.run("scaled", ManagerKind.SWARM, scaled, steps, settings, report);
      report.compareSizes(large, small);
      return List.of(small, large);
    }
  },
  /** Native agents and three managers, of which the leader is killed. */
  FAILOVER {
    @Override
    List<RunResult> run(FleetSettings settings, FleetReport report) throws Exception {
      FleetLoad load = load(settings, AgentProtocol.NATIVE, 3, 1, false);
      Set<FleetStep> steps = EnumSet.of(FleetStep.TASKS, FleetStep.FAILOVER, FleetStep.DETECT);
      return List.of(FleetRun.run("failover", ManagerKind.SWARM, load, steps, settings, report));
    }
  },
  /** Native agents and a service on an overlay network with a published port. */
  OVERLAY {
    @Override
    List<RunResult> run(FleetSettings settings, FleetReport report) throws Exception {
      FleetLoad load = load(settings, AgentProtocol.NATIVE, 1, 1, true);
      return deployAndUpdate("overlay", load, settings, report);
    }
  },
  /** Native agents and many small services. */
  SERVICES {
    @Override
    List<RunResult> run(FleetSettings settings, FleetReport report) throws Exception {
      FleetLoad load = load(settings, AgentProtocol.NATIVE, 1, settings.smallServices(), false);
      return deployAndUpdate("services", load, settings, report);
    }
  };

  abstract List<RunResult> run(FleetSettings settings, FleetReport report) throws Exception;

  private static List<RunResult> deployAndUpdate(
      String name, FleetLoad load, FleetSettings settings, FleetReport report) throws Exception {
    Set<FleetStep> steps = EnumSet.of(FleetStep.TASKS, FleetStep.LIST, FleetStep.UPDATE);
    return List.of(FleetRun.run(name, ManagerKind.SWARM, load, steps, settings, report));
  }

  private static FleetLoad load(
      FleetSettings settings, AgentProtocol protocol, int managers, int services, boolean overlay) {
    return new FleetLoad(
        protocol,
        managers,
        settings.agents(),
        services,
        settings.tasks(),
        settings.parallelism(),
        overlay);
  }
}
