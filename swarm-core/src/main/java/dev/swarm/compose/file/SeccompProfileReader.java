package dev.swarm.compose.file;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.spec.SecurityOption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replaces the file name in a {@code seccomp} security option with the file's contents. */
public final class SeccompProfileReader {
  private static final int PROFILE_BYTES_MAX = 256 << 10;
  private static final Pattern FILE =
      Pattern.compile("seccomp[=:](?!unconfined$|builtin$|\\{)(.+)");

  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private SeccompProfileReader() {}

  /**
   * Returns a security option as its label stores it.
   *
   * @param folder the base directory of a relative file name
   * @throws IllegalArgumentException if the option is invalid or its file cannot be read
   */
  public static String securityOption(String text, Path folder) {
    return securityOption(text, folder, new InputFiles());
  }

  static String securityOption(String text, Path folder, InputFiles inputs) {
    Matcher file = FILE.matcher(text);
    return SecurityOption.parse(
            file.matches() ? "seccomp=" + read(folder.resolve(file.group(1)), inputs) : text)
        .text();
  }

  private static String read(Path file, InputFiles inputs) {
    try {
      JsonNode profile = JSON.readTree(inputs.text(file, PROFILE_BYTES_MAX));
      if (!profile.isObject()) {
        throw new IllegalArgumentException("the seccomp profile " + file + " is not a JSON object");
      }
      // A semicolon would end the label's entry. In JSON it occurs only in strings.
      return profile.toString().replace(";", "\\" + "u003b");
    } catch (IOException e) {
      throw new IllegalArgumentException("cannot read the seccomp profile: " + Reason.of(e), e);
    }
  }
}
