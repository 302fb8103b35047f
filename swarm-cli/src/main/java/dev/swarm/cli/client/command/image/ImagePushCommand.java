package dev.swarm.cli.client.command.image;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.ProgressDisplay;
import dev.swarm.cli.client.command.framework.ProgressDisplay.Line;
import dev.swarm.cli.client.render.HumanReadableUnitFormatter;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.NodeJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.compose.build.ProjectPlatforms;
import dev.swarm.core.api.PushProgress;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.host.image.ImagePush;
import dev.swarm.host.image.ImageSource;
import dev.swarm.v1.PushedImageInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** Implements {@code swarm image push}. */
public final class ImagePushCommand {
  private static final int BAR_STEPS = 50;

  private ImagePushCommand() {}

  public static Command command() {
    return Command.of(
        "image push",
        "IMAGE",
        1,
        1,
        "Send a local image to the swarm, so that services can use it without a registry",
        List.of(
            Flag.value(
                    "input",
                    "file",
                    "Read the image from a 'docker save' archive instead of running docker")
                .notEmpty(),
            Flag.toggle("quiet", "Only print the pushed image's reference").withLetter('q'),
            Flag.value("stack", "stack", "Only let this stack's services use the image")
                .notEmpty()),
        ImagePushCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    String name = operands.getFirst();
    ImageSource source =
        flags.has("input")
            ? ImageSource.archive(Path.of(flags.text("input")))
            : ImageSource.docker(name, context.clientEnvironment().environment());
    source = ProjectPlatforms.ofMost(nodes(context)).map(source::preferring).orElse(source);
    context.line(
        push(
                context,
                flags.text("stack"),
                name,
                source,
                ProgressDisplay.of(context, flags.on("quiet")))
            .getReference());
    return 0;
  }

  private static List<Node> nodes(CommandContext context) throws IOException {
    return NodeJsonMappings.NODE
        .readResponses(docker.swarmkit.v1.Node.class, context.api().get(RequestTarget.of("nodes")))
        .stream()
        .map(node -> FromWire.node(node, Instant.EPOCH))
        .toList();
  }

  /** Pushes an image and shows the progress. An empty {@code stack} shares it with all services. */
  public static PushedImageInfo push(
      CommandContext context,
      String stack,
      String name,
      ImageSource source,
      ProgressDisplay display)
      throws IOException {
    return new ImagePush(
            new PushRequests(context.api()), Json::fields, progress -> display.show(line(progress)))
        .run(stack, name, source);
  }

  private static Line line(PushProgress progress) {
    String layer = progress.layer().substring("sha256:".length()).substring(0, 12);
    String size = HumanReadableUnitFormatter.bytes(progress.totalBytes());
    return switch (progress.state()) {
      case EXISTS -> Line.plain(layer, "Layer already exists");
      case PUSHING ->
          new Line(
              layer,
              "Pushing " + size,
              (int) (progress.bytes() * BAR_STEPS / progress.totalBytes()),
              BAR_STEPS);
      case PUSHED -> Line.plain(layer, "Pushed " + size);
    };
  }
}
