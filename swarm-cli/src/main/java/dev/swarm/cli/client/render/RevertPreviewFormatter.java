package dev.swarm.cli.client.render;

import dev.swarm.cli.json.AdoptionBodies.Change;
import dev.swarm.cli.json.AdoptionBodies.Revert;
import java.util.List;

/** Formats what {@code swarm adopt --revert} would lose, and the steps that follow it. */
public final class RevertPreviewFormatter {
  private final ReportTextBuilder out =
      new ReportTextBuilder("swarm adopt --revert --check --format json");
  private final Revert preview;

  private RevertPreviewFormatter(Revert preview) {
    this.preview = preview;
  }

  /** Returns the output of {@code swarm adopt --revert --check}. */
  public static String render(Revert preview) {
    RevertPreviewFormatter formatter = new RevertPreviewFormatter(preview);
    formatter.out.section("Cannot be reverted:", preview.refusals());
    return formatter.losses();
  }

  /** Returns the error message for a revert that is not allowed. */
  public static String rejection(Revert preview) {
    ReportTextBuilder out = new RevertPreviewFormatter(preview).out;
    return out.section("cannot revert the adoption:", preview.refusals()) + "Nothing was changed.";
  }

  public static String losses(Revert preview) {
    return new RevertPreviewFormatter(preview).losses();
  }

  public static String reverted(Revert preview) {
    ReportTextBuilder out = new RevertPreviewFormatter(preview).out;
    out.line("Adoption reverted: Docker's state is back in " + preview.from() + ".")
        .paragraph("Next steps:");
    preview.nextSteps().forEach(step -> out.line("  " + step));
    return out.toString();
  }

  private String losses() {
    List<Change> changes = preview.changes();
    if (changes.isEmpty() && preview.compared()) {
      out.paragraph("A revert loses no changes.");
    }
    return out.section("A revert loses these changes:", changes, this::change)
        .section("Warnings:", preview.warnings())
        .toString();
  }

  private void change(Change change) {
    String kind = change.kind();
    String subject = (kind.equals("task") ? "tasks of" : kind) + " " + change.name();
    out.item(subject.strip() + ": " + change.effect());
  }
}
