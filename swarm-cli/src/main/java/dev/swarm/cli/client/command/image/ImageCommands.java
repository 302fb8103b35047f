package dev.swarm.cli.client.command.image;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.render.ImageFormatter;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.terminal.Flag;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm image ls}, {@code rm} and {@code prune}. */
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
            Flag.value("node", "node", "Only list this node's images").notEmpty(),
            Flag.toggle("pushed", "List the pushed images that the managers store")),
        ImageCommands::list);
  }

  public static Command rm() {
    return Command.of(
        "image rm",
        "IMAGE [IMAGE...]",
        1,
        Integer.MAX_VALUE,
        "Remove the versions of pushed images that no service or rollback needs",
        List.of(Flag.value("stack", "stack", "Stack for which the images were pushed").notEmpty()),
        ImageCommands::removePushed);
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
    if (flags.on("pushed")) {
      return listPushed(context, flags);
    }
    JsonNode answer =
        context.api().get(onNode(context, flags, RequestTarget.of("swarm", "images")));
    context.print(ImageFormatter.table(answer.path("Images"), flags.text("format")));
    context.warn(answer);
    return 0;
  }

  private static int remove(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    boolean dryRun = flags.on("dry-run");
    RequestTarget target = onNode(context, flags, RequestTarget.of("swarm", "images", "prune"));
    JsonNode answer = context.api().post(dryRun ? target.with("dryRun", "1") : target, null);
    context.print(ImageFormatter.pruned(answer.path("Images"), dryRun));
    context.warn(answer);
    return 0;
  }

  private static int listPushed(CommandContext context, ParsedFlags flags) throws IOException {
    if (flags.has("node")) {
      throw UsageError.conflict("--pushed and --node cannot be combined");
    }
    context.print(
        ImageFormatter.pushed(
            context.api().get(RequestTarget.of("swarm", "images", "pushed")).path("Images"),
            flags.text("format")));
    return 0;
  }

  private static int removePushed(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    RequestTarget target =
        RequestTarget.of("swarm", "images", "pushed", "remove").with("stack", flags.text("stack"));
    return context.forEach(
        operands,
        name ->
            context
                .api()
                .post(target.with("name", name), null)
                .path("Images")
                .forEach(image -> context.line(image.path("Reference").asText())));
  }

  private static RequestTarget onNode(
      CommandContext context, ParsedFlags flags, RequestTarget target) throws IOException {
    return flags.has("node")
        ? target.with("node", context.nodeReference(flags.text("node")))
        : target;
  }
}
