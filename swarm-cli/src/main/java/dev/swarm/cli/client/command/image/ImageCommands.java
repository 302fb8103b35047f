package dev.swarm.cli.client.command.image;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.ImageFormatter;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.json.ImageJsonMappings;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.v1.ImageReport;
import dev.swarm.v1.NodeImage;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm image ls} and {@code swarm image prune}. */
public final class ImageCommands {
  private ImageCommands() {}

  public static Command ls() {
    return Command.of(
        "image ls",
        "",
        0,
        0,
        "List the images of all nodes, and why they are kept",
        List.of(
            Flag.value("format", "string", "\"table\", \"json\" or a Go template for each line"),
            Flag.value("node", "node", "Only list this node's images").notEmpty()),
        ImageCommands::list);
  }

  public static Command prune() {
    return Command.of(
        "image prune",
        "",
        0,
        0,
        "Remove the images that Swarm pulled and that no service, rollback or container needs",
        List.of(
            Flag.toggle("dry-run", "Only list the images that would be removed"),
            Flag.value("node", "node", "Only remove this node's images").notEmpty()),
        ImageCommands::remove);
  }

  private static int list(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    JsonNode answer =
        context.api().get(onNode(context, flags, RequestTarget.of("swarm", "images")));
    context.print(ImageFormatter.table(images(answer), flags.text("format")));
    context.warn(answer);
    return 0;
  }

  private static int remove(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    boolean dryRun = flags.on("dry-run");
    RequestTarget target = onNode(context, flags, RequestTarget.of("swarm", "images", "prune"));
    JsonNode answer = context.api().post(dryRun ? target.with("dryRun", "1") : target, null);
    context.print(ImageFormatter.pruned(images(answer), dryRun));
    context.warn(answer);
    return 0;
  }

  private static RequestTarget onNode(
      CommandContext context, ParsedFlags flags, RequestTarget target) throws IOException {
    return flags.has("node")
        ? target.with("node", context.nodeReference(flags.text("node")))
        : target;
  }

  private static List<NodeImage> images(JsonNode answer) {
    return ImageJsonMappings.REPORT.readResponse(ImageReport.class, answer).getImagesList();
  }
}
