package dev.swarm.worker.network;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.core.network.kernel.KernelNames;
import dev.swarm.core.network.kernel.KernelState;
import dev.swarm.core.network.kernel.Namespace;
import dev.swarm.core.network.kernel.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reads the actual kernel state of a node's overlay networks, with a few short commands per
 * namespace.
 */
public final class KernelReader {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String OF_A_NAMESPACE =
      "address show\nneighbour show nud permanent\nroute show table all\nrule show\n";
  private static final int ANSWERS = 4;
  private static final String ABSENT = "No such file or directory";
  private static final String NO_DEVICE = "does not exist";

  private final KernelPrograms programs;

  public KernelReader(KernelPrograms programs) {
    this.programs = programs;
  }

  /** One namespace's state, in which the veth pair to the host is not recognized yet. */
  record Reading(Namespace namespace, NamespaceDevices devices) {}

  /** Reads the host's network namespace and those named with {@code prefix}. */
  public KernelState read(String prefix) throws KernelException {
    SortedMap<String, Reading> readings = new TreeMap<>();
    SortedSet<String> names = names(prefix);
    names.add(KernelState.HOST);
    for (String name : names) {
      readOne(name).ifPresent(reading -> readings.put(name, reading));
    }
    return combine(readings);
  }

  /** Deletes a broken namespace that a crash has left, and then returns empty. */
  Optional<Reading> readOne(String name) throws KernelException {
    boolean isHost = name.equals(KernelState.HOST);
    if (!isHost && !isEnterable(name)) {
      must(programs.run(List.of("ip", "netns", "delete", name), ""), "ip netns delete");
      return Optional.empty();
    }
    Namespace.Builder into = new Namespace.Builder();
    NamespaceDevices devices = isHost ? host(into) : namespace(name, into);
    return Optional.of(new Reading(into.build(), devices));
  }

  static KernelState combine(SortedMap<String, Reading> readings) {
    SortedMap<String, Namespace.Builder> builders = new TreeMap<>();
    SortedMap<String, NamespaceDevices> devices = new TreeMap<>();
    readings.forEach((name, reading) -> {
      builders.put(name, reading.namespace().edit());
      devices.put(name, reading.devices());
    });
    IngressVethPairMatcher.match(devices, builders);
    SortedMap<String, Namespace> namespaces = new TreeMap<>();
    builders.forEach((name, builder) -> namespaces.put(name, builder.build()));
    return new KernelState(namespaces);
  }

  SortedSet<String> names(String prefix) throws KernelException {
    SortedSet<String> names = new TreeSet<>();
    for (JsonNode answer : answers(ok(List.of("ip", "-j", "netns", "list"), ""))) {
      for (JsonNode one : answer) {
        String name = one.path("name").asText();
        if (name.startsWith(prefix)) {
          names.add(name);
        }
      }
    }
    return names;
  }

  private boolean isEnterable(String name) throws KernelException {
    return (programs.runsLocally() && NamespaceSockets.isNamespace(Path.of("/run/netns", name)))
        || programs.run(NamespaceCommandBuilder.of(name, "true"), "").succeeded();
  }

  private NamespaceDevices namespace(String name, Namespace.Builder into) throws KernelException {
    ProcessResult processResult =
        ok(List.of("ip", "-n", name, "-j", "-d", "-batch", "-"), OF_A_NAMESPACE);
    List<JsonNode> answers = answers(processResult);
    if (answers.size() != ANSWERS) {
      throw new KernelException(
          "cannot read the state of a network namespace: 'ip -batch' returned "
              + answers.size()
              + " results, expected "
              + ANSWERS);
    }
    NamespaceDevices namespaceDevices = NamespaceDevices.read(answers.get(0), into);
    IprouteParser.neighbours(answers.get(1), into);
    IprouteParser.routes(answers.get(2), into);
    IprouteParser.rules(answers.get(3), into);
    ProcessResult bridge = ok(List.of("bridge", "-n", name, "-j", "fdb", "show"), "");
    answers(bridge).forEach(rows -> IprouteParser.bridge(rows, into));
    settings(name, Settings.read(false), into);
    tables(ok(NamespaceCommandBuilder.of(name, "nft", "-j", "list", "ruleset"), ""), into);
    return namespaceDevices;
  }

  private NamespaceDevices host(Namespace.Builder into) throws KernelException {
    ProcessResult processResult =
        programs.run(
            List.of("ip", "-j", "-d", "address", "show", "dev", KernelNames.HOST_UPLINK), "");
    settings(KernelState.HOST, Settings.read(true), into);
    hostTables(into);
    if (!processResult.succeeded() && processResult.message().contains(NO_DEVICE)) {
      return NamespaceDevices.NONE;
    }
    List<JsonNode> answers = answers(must(processResult, "ip address show"));
    return answers.isEmpty() ? NamespaceDevices.NONE : NamespaceDevices.read(answers.get(0), into);
  }

  private void settings(String name, List<String> keys, Namespace.Builder into)
      throws KernelException {
    if (programs.runsLocally() && !Thread.currentThread().isVirtual()) {
      try {
        into.settings.putAll(
            name.equals(KernelState.HOST)
                ? Sysctls.read(keys)
                : NamespaceSockets.in(Path.of("/run/netns", name), () -> Sysctls.read(keys)));
        return;
      } catch (IOException e) {
        throw new KernelException("cannot read the kernel's network settings: " + e.getMessage());
      }
    }
    List<String> words = new ArrayList<>(List.of("sysctl", "-e"));
    words.addAll(keys);
    ProcessResult processResult =
        ok(NamespaceCommandBuilder.of(name, words.toArray(String[]::new)), "");
    for (String line : processResult.out().split("\n", -1)) {
      int equals = line.indexOf(" = ");
      if (equals > 0) {
        into.settings.put(line.substring(0, equals), line.substring(equals + 3).strip());
      }
    }
  }

  void hostTables(Namespace.Builder into) throws KernelException {
    hostTable("ip", into);
    hostTable("ip6", into);
  }

  /** Lists only the named table: nft can crash on tables that another version of nft wrote. */
  private void hostTable(String family, Namespace.Builder into) throws KernelException {
    ProcessResult processResult =
        programs.run(List.of("nft", "-j", "list", "table", family, KernelNames.TABLE), "");
    if (processResult.succeeded() || !processResult.message().contains(ABSENT)) {
      tables(must(processResult, "nft list table"), into);
    }
  }

  private static void tables(ProcessResult listing, Namespace.Builder into) throws KernelException {
    for (JsonNode answer : answers(listing)) {
      into.tables.putAll(NftJsonParser.tables(answer.path("nftables")));
    }
  }

  private ProcessResult ok(List<String> command, String input) throws KernelException {
    return must(programs.run(command, input), String.join(" ", command));
  }

  private static ProcessResult must(ProcessResult processResult, String what)
      throws KernelException {
    if (!processResult.succeeded()) {
      throw new KernelException(what + " " + processResult.failure());
    }
    return processResult;
  }

  private static List<JsonNode> answers(ProcessResult processResult) throws KernelException {
    List<JsonNode> answers = new ArrayList<>();
    try (JsonParser parser = JSON.createParser(processResult.out())) {
      while (parser.nextToken() != null) {
        answers.add(parser.readValueAsTree());
      }
      return answers;
    } catch (IOException e) {
      throw new KernelException(
          "the output of a network command is not valid JSON: " + e.getMessage());
    }
  }
}
