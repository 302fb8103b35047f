package dev.swarm.cli.client.command.spec;

import dev.swarm.core.base.text.TextSplitter;
import dev.swarm.core.model.spec.SecretVariables;
import docker.swarmkit.v1.FileTarget;
import java.util.List;
import java.util.Locale;

/**
 * Parses {@code --secret} and {@code --config}: a name, or {@code
 * source=name,target=file,uid=0,gid=0,mode=0444}. A secret may instead have {@code env=VARIABLE}.
 */
final class SecretAndConfigReferenceParser {
  /** A secret or config by name, and the file in which a container gets it. */
  record Reference(String name, FileTarget file) {}

  private static final int DEFAULT_MODE = 0444;

  private SecretAndConfigReferenceParser() {}

  /** Parses a value of the flag {@code kind}, which is {@code secret} or {@code config}. */
  static Reference parse(String kind, String text) {
    List<String> fields = TextSplitter.csv(text);
    String source = "";
    String target = "";
    String uid = "0";
    String gid = "0";
    int mode = DEFAULT_MODE;
    boolean variable = false;
    boolean fileOption = false;
    boolean simple = fields.size() == 1 && fields.getFirst().indexOf('=') < 0;
    for (String field : simple ? List.of("source=" + fields.getFirst()) : fields) {
      TextSplitter.Pair pair = TextSplitter.pair(field);
      if (!pair.hasValue()) {
        throw new IllegalArgumentException(
            TextSplitter.quoted(field)
                + " is not KEY=VALUE; write NAME or source=NAME,target=FILE");
      }
      String key = pair.key().toLowerCase(Locale.ROOT);
      if (key.equals("env") && kind.equals("secret")) {
        variable = true;
        target = SecretVariables.PREFIX + pair.value();
        continue;
      }
      fileOption |= !key.equals("source") && !key.equals("src");
      switch (key) {
        case "source", "src" -> source = pair.value();
        case "target" -> target = pair.value();
        case "uid" -> uid = pair.value();
        case "gid" -> gid = pair.value();
        case "mode" -> mode = mode(pair.value());
        default ->
            throw new IllegalArgumentException(
                "unknown option "
                    + TextSplitter.quoted(pair.key())
                    + "; valid options are source, target, "
                    + (kind.equals("secret") ? "env, " : "")
                    + "uid, gid and mode");
      }
    }
    if (variable && fileOption) {
      throw new IllegalArgumentException(
          "env cannot be combined with target, uid, gid or mode; to get a file too, repeat the"
              + " flag");
    }
    if (source.isEmpty()) {
      throw new IllegalArgumentException("missing the name of the " + kind);
    }
    FileTarget.Builder file = FileTarget.newBuilder().setName(target.isEmpty() ? source : target);
    return new Reference(source, file.setUid(uid).setGid(gid).setMode(mode).build());
  }

  private static int mode(String text) {
    if (!text.matches("0?[0-7]{1,4}")) {
      throw new IllegalArgumentException(
          "mode must be an octal number such as 0444, not " + TextSplitter.quoted(text));
    }
    return Integer.parseInt(text, 8);
  }
}
