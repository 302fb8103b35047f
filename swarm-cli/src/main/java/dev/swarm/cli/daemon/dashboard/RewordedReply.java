package dev.swarm.cli.daemon.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.Json;
import dev.swarm.core.base.text.ShellQuoting;
import dev.swarm.host.wording.DashboardWording;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Applies {@link DashboardWording} to the refusal, warnings and notes of a request. */
final class RewordedReply {
  private RewordedReply() {}

  /**
   * Returns the reply for the browser.
   *
   * @param node the request's parameter of that name, which selects a volume's copy
   */
  static byte[] of(byte[] reply, String path, @Nullable String node, byte @Nullable [] request) {
    if (!(parse(reply) instanceof ObjectNode json)) {
      return reply;
    }
    String target =
        arguments(path, node, parse(request)).stream()
            .map(ShellQuoting::quote)
            .collect(Collectors.joining(" "));
    if (json.path("message").isTextual()) {
      json.put("message", DashboardWording.of(json.path("message").asText(), target));
    }
    for (String field : List.of("Warnings", "Notes")) {
      if (json.path(field) instanceof ArrayNode texts) {
        for (int i = 0; i < texts.size(); i++) {
          texts.set(i, DashboardWording.of(texts.path(i).asText(), target));
        }
      }
    }
    return Json.text(json).getBytes(UTF_8);
  }

  /** Returns the arguments with which a command selects the request's object. */
  private static List<String> arguments(String path, @Nullable String node, JsonNode request) {
    List<String> arguments = new ArrayList<>();
    String[] segments = path.replaceFirst("^(preview/)?(swarm/)?", "").split("/", -1);
    if (segments[0].equals("backups")) {
      if (request.hasNonNull("Stack")) {
        arguments.addAll(List.of("--stack", request.path("Stack").asText()));
      }
      request.path("Names").forEach(name -> arguments.add(name.asText()));
      return arguments;
    }
    Optional.ofNullable(node).ifPresent(id -> arguments.addAll(List.of("--node", id)));
    if (segments.length > 1) {
      arguments.add(segments[1]);
    }
    if (request.hasNonNull("Revision")) {
      arguments.add(request.path("Revision").asText());
    }
    return arguments;
  }

  /** A body that is not JSON has no fields. */
  private static JsonNode parse(byte @Nullable [] body) {
    try {
      return body == null ? Json.array() : Json.parse(new String(body, UTF_8));
    } catch (IOException e) {
      return Json.array();
    }
  }
}
