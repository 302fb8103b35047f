package dev.swarm.cli.client.render;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Formats what {@code swarm adopt --revert} would lose, and the steps that follow it. */
public final class RevertPreviewFormatter {
  private final ReportTextBuilder out =
      new ReportTextBuilder("swarm adopt --revert --check --format json");
  private final JsonNode preview;

  private RevertPreviewFormatter(JsonNode preview) {
    this.preview = preview;
  }

  /** Returns the output of {@code swarm adopt --revert --check}. */
  public static String render(JsonNode preview) {
    RevertPreviewFormatter formatter = new RevertPreviewFormatter(preview);
    formatter.out.section("Cannot be reverted:", preview.path("Refusals"));
    return formatter.losses();
  }

  /** Returns the error message for a revert that is not allowed. */
  public static String rejection(JsonNode preview) {
    ReportTextBuilder out = new RevertPreviewFormatter(preview).out;
    return out.section("cannot revert the adoption:", preview.path("Refusals"))
        + "Nothing was changed.";
  }

  public static String losses(JsonNode preview) {
    return new RevertPreviewFormatter(preview).losses();
  }

  public static String reverted(JsonNode preview) {
    ReportTextBuilder out = new RevertPreviewFormatter(preview).out;
    out.line("Adoption reverted: Docker's state is back in " + preview.path("From").asText() + ".")
        .paragraph("Next steps:");
    preview.path("NextSteps").forEach(step -> out.line("  " + step.asText()));
    return out.toString();
  }

  private String losses() {
    List<JsonNode> changes = preview.path("Changes").valueStream().toList();
    if (changes.isEmpty() && preview.path("Compared").asBoolean()) {
      out.paragraph("A revert loses no changes.");
    }
    return out.section("A revert loses these changes:", changes, this::change)
        .section("Warnings:", preview.path("Warnings"))
        .toString();
  }

  private void change(JsonNode change) {
    String kind = change.path("Kind").asText();
    String subject = (kind.equals("task") ? "tasks of" : kind) + " " + change.path("Name").asText();
    out.item(subject.strip() + ": " + change.path("Effect").asText());
  }
}
