package dev.swarm.core.model;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The usual causes of a failed pull or lookup. Engines and registries word each in several ways,
 * and put it last. The first constant that matches wins.
 */
public enum RegistryError {
  RATE_LIMIT(
      "toomanyrequests|too many requests",
      "the registry's rate limit is reached",
      "log in, or try again later"),
  DISK_FULL("no space left on device", "the node's disk is full", "free some space"),
  UNKNOWN_HOST(
      "no such host",
      "the registry's host name does not resolve",
      "check the image's name and the node's DNS"),
  CERTIFICATE(
      "x509: ",
      "the registry's certificate is not accepted",
      "renew it, or add its CA to the engine"),
  NO_TLS(
      "HTTP response to HTTPS client",
      "the registry does not use HTTPS",
      "add it to the engine's insecure-registries"),
  UNREACHABLE(
      "dial tcp|i/o timeout|Client\\.Timeout|TLS handshake timeout|context deadline exceeded",
      "the registry is unreachable",
      "check the node's network"),
  OTHER_PLATFORM(
      "no matching manifest|no match for platform",
      "the image is not built for the node's platform",
      "build it for that platform"),
  /** Docker Hub gives this answer for a misspelled name too. */
  DENIED(
      "access denied|denied: |unauthorized|insufficient_scope|no basic auth credentials",
      "the image does not exist, or needs a login",
      "check its name, or log in and pass --with-registry-auth"),
  NOT_FOUND(
      "manifest unknown|name unknown|(?:manifest for \\S+|:) not found",
      "the registry has no such image or tag",
      "check its name and tag");

  private static final String PULL_FAILED = TaskPhrase.PULL_FAILED.text("");
  private static final String NO_SUCH_IMAGE = TaskPhrase.NO_SUCH_IMAGE.text("");

  private final Pattern pattern;
  private final String cause;
  private final String remedy;

  RegistryError(String pattern, String cause, String remedy) {
    this.pattern = Pattern.compile(pattern, Pattern.CASE_INSENSITIVE);
    this.cause = cause;
    this.remedy = remedy;
  }

  /** Classifies an engine's error about a registry. */
  public static Optional<RegistryError> of(String message) {
    return Stream.of(values()).filter(each -> each.pattern.matcher(message).find()).findFirst();
  }

  /** Classifies a task's error; empty if it is not about a pull. */
  public static Optional<RegistryError> ofTask(String error) {
    return error.startsWith(PULL_FAILED) ? of(error) : Optional.empty();
  }

  /** Whether a task's error says that the node lacks the image, and the registry refused it. */
  public static boolean meansMissingImage(String error) {
    return error.startsWith(NO_SUCH_IMAGE)
        || ofTask(error).filter(RegistryError::isRefusal).isPresent();
  }

  /** Whether the registry has answered that it does not provide the image. */
  public boolean isRefusal() {
    return this == DENIED || this == NOT_FOUND || this == OTHER_PLATFORM;
  }

  public String cause() {
    return cause;
  }

  public String remedy() {
    return remedy;
  }
}
