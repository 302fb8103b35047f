package dev.swarm.cli.e2e.fleet.agents;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NativeCrypto;
import dev.swarm.core.pki.NodeIdentity;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.Security;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;

/**
 * The process that runs all simulated agents. It reads one command per line from standard input,
 * answers each with one line of JSON, and exits when its input ends.
 *
 * <ul>
 *   <li>{@code join MANAGER TOKEN COUNT} starts joining all agents, the given number at a time.
 *   <li>{@code status MILLIS} returns a {@link FleetStatus}. An agent counts as connected only with
 *       a session that began after the given epoch time.
 *   <li>{@code heartbeat INDEX} returns the epoch time of an agent's last acknowledged heartbeat.
 *   <li>{@code fail SERVICE} lets a service's tasks on native agents fail.
 *   <li>{@code proxy KEYSTORE} starts a {@link SimulatedProxy}.
 * </ul>
 */
public final class LoadGenerator {
  /** The subnet of the agents' source addresses. Managers limit connections per address. */
  public static final String SUBNET = "100.64.0.0/16";

  private static final int AGENTS_PER_OCTET = 250;
  private static final int THREADS = 2;
  private static final int LOG_LINES_MAX = 20_000;
  private static final AtomicInteger LOG_LINES = new AtomicInteger();

  private final AgentProtocol protocol;
  private final Duration stateDelay;
  private final FleetCounters counters = new FleetCounters();
  private final List<SimulatedHost> hosts = new ArrayList<>();
  private final List<Enrollment> enrollments = new ArrayList<>();
  private final Queue<NativeAgent> nativeAgents = new ConcurrentLinkedQueue<>();

  private LoadGenerator(AgentProtocol protocol, int agents, Duration stateDelay) {
    this.protocol = protocol;
    this.stateDelay = stateDelay;
    EventLoopGroup loops = new MultiThreadIoEventLoopGroup(THREADS, NioIoHandler.newFactory());
    SecureRandom random = new SecureRandom();
    for (int index = 0; index < agents; index++) {
      SimulatedHost host = new SimulatedHost(index, loops.next());
      hosts.add(host);
      enrollments.add(new Enrollment(host, protocol, random));
    }
  }

  public static String agentAddress(int index) {
    return "100.64." + index / AGENTS_PER_OCTET + "." + (1 + index % AGENTS_PER_OCTET);
  }

  /** Takes the protocol, the number of agents and the delay of each task state in milliseconds. */
  @SuppressWarnings("SystemOut")
  public static void main(String[] arguments) throws IOException, GeneralSecurityException {
    PrintStream replies = System.out;
    System.setOut(System.err);
    if (LoggerFactory.getLogger("ROOT") instanceof ch.qos.logback.classic.Logger root) {
      root.setLevel(ch.qos.logback.classic.Level.ERROR);
    }
    Thread.setDefaultUncaughtExceptionHandler((_, error) -> {
      LoggerFactory.getLogger(LoadGenerator.class).error("the load generator failed", error);
      Runtime.getRuntime().halt(1);
    });
    NativeCrypto.provider().ifPresent(provider -> Security.insertProviderAt(provider, 1));
    LoadGenerator generator =
        new LoadGenerator(
            AgentProtocol.valueOf(arguments[0]),
            Integer.parseInt(arguments[1]),
            Duration.ofMillis(Long.parseLong(arguments[2])));
    ObjectMapper json = new ObjectMapper();
    BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      replies.println(json.writeValueAsString(generator.answer(line.split(" ", -1))));
    }
    Runtime.getRuntime().halt(0);
  }

  private Object answer(String[] command) throws IOException, GeneralSecurityException {
    return switch (command[0]) {
      case "join" -> {
        joinAll(command[1], command[2], Integer.parseInt(command[3]));
        yield true;
      }
      case "status" -> {
        long since = Long.parseLong(command[1]);
        yield counters.status(
            (int) hosts.stream().filter(host -> host.progress().isConnectedSince(since)).count());
      }
      case "heartbeat" -> hosts.get(Integer.parseInt(command[1])).progress().heartbeatMillis();
      case "fail" -> {
        nativeAgents.forEach(agent -> agent.failTasks(command[1]));
        yield true;
      }
      case "proxy" -> {
        SimulatedProxy.start(Path.of(command[1]));
        yield true;
      }
      default -> throw new IllegalArgumentException("unknown command " + command[0]);
    };
  }

  private void joinAll(String manager, String token, int concurrency) {
    AtomicInteger next = new AtomicInteger();
    for (int joiner = 0; joiner < concurrency; joiner++) {
      Thread.startVirtualThread(() -> {
        for (int i = next.getAndIncrement(); i < hosts.size(); i = next.getAndIncrement()) {
          try {
            join(i, manager, token);
          } catch (CredentialException | InterruptedException e) {
            throw new IllegalStateException("agent " + i + " cannot join", e);
          }
        }
      });
    }
  }

  /** Returns when the agent has a session, as the join command of a real worker does. */
  private void join(int index, String manager, String token)
      throws CredentialException, InterruptedException {
    NodeIdentity issued = enrollments.get(index).enroll(manager, token, counters);
    IdentityHolder identity = new IdentityHolder(issued, SimulatedHost.CLOCK);
    SimulatedHost host = hosts.get(index);
    host.execute(
        switch (protocol) {
          case SWARMKIT -> new SwarmKitAgent(host, identity, manager, counters, stateDelay)::start;
          case NATIVE -> {
            NativeAgent agent = new NativeAgent(host, identity, manager, counters, stateDelay);
            nativeAgents.add(agent);
            yield agent::start;
          }
        });
    host.progress().awaitFirstHeartbeat();
  }

  /** Writes an agent's failure to standard error, up to a limit for the whole run. */
  @SuppressWarnings("SystemOut")
  static void log(SimulatedHost host, String message) {
    if (LOG_LINES.get() < LOG_LINES_MAX) {
      LOG_LINES.incrementAndGet();
      System.err.println(Instant.now() + " agent-" + host.index() + " " + message);
    }
  }
}
