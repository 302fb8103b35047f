package dev.swarm.cli.sim;

import dev.swarm.cli.sim.outcome.ScriptLine;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Pushes the images that the generated requests name, and tries to remove earlier ones. */
final class ImageGenerator {
  private final SimRandom random;

  /** The arguments of each push. */
  private final List<String> pushed = new ArrayList<>();

  ImageGenerator(SimRandom random) {
    this.random = random;
  }

  /** Returns the lines that run before a request. */
  String before(String request) {
    StringBuilder lines = new StringBuilder();
    for (String image :
        Script.of(request).lines().stream().flatMap(ImageGenerator::images).distinct().toList()) {
      if (random.percent(70)) {
        pushed.add(image);
        lines.append("swarm image push --input=%d.tar %s\n".formatted(random.below(2), image));
      }
    }
    if (!pushed.isEmpty() && random.oneIn(3)) {
      lines.append("swarm image rm ").append(random.of(pushed)).append('\n');
    }
    return lines.toString();
  }

  private static Stream<String> images(ScriptLine line) {
    return switch (line.name()) {
      case "swarm service create" -> Stream.of(line.target());
      case "swarm service update" -> line.value("image").stream();
      case "swarm stack deploy", "docker stack deploy" ->
          Stream.of("web", "api", "migrate")
              .filter(name -> line.values("compose-file").contains(name + ".yml"))
              .map(name ->
                  "--stack=%s %s:%s".formatted(line.target(), name, line.variables().get("TAG")));
      default -> Stream.empty();
    };
  }
}
