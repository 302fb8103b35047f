package dev.swarm.cli.client.command.volume;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.Command;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.json.VolumeJsonMappings;
import dev.swarm.core.base.text.Printable;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.ResolveVolumeResponse;
import java.io.IOException;
import java.util.List;

/** Implements {@code swarm volume resolve}, which decides which copy of a volume is current. */
public final class VolumeResolveCommand {
  private VolumeResolveCommand() {}

  public static Command command() {
    return Command.of(
        "volume resolve",
        "VOLUME",
        1,
        1,
        "Let tasks run without a volume's or host path's earlier data, or return them to it",
        List.of(
            VolumeRequests.nodeFlag(
                "keep",
                "Make this node's copy the current one and return the tasks to it, instead of"
                    + " accepting the copy in use")),
        VolumeResolveCommand::run);
  }

  private static int run(CommandContext context, ParsedFlags flags, List<String> operands)
      throws IOException {
    ResolveVolumeRequest request =
        ResolveVolumeRequest.newBuilder()
            .setKeepNode(context.nodeReference(flags.text("keep")))
            .build();
    JsonNode response =
        context
            .api()
            .post(
                VolumeRequests.target(operands.getFirst(), "resolve"),
                VolumeJsonMappings.RESOLVE_REQUEST.write(request));
    context.line(
        Printable.lines(
            VolumeJsonMappings.RESOLVED
                .readResponse(ResolveVolumeResponse.class, response)
                .getMessage()));
    return 0;
  }
}
