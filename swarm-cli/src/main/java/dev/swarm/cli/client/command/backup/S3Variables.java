package dev.swarm.cli.client.command.backup;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.operation.backup.BackupTargets;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.BackupCredentials;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Reads S3 credentials from the {@code AWS_*} variables. */
final class S3Variables {
  private S3Variables() {}

  /** A request that carries the text of a recovery file. */
  interface Request<R> {
    R send(String recoveryFile) throws IOException;
  }

  static BackupCredentials read(CommandContext context) throws IOException {
    Map<String, String> variables = context.clientEnvironment().environment();
    if (!variables.getOrDefault("AWS_SESSION_TOKEN", "").isEmpty()) {
      throw new IOException(
          "cannot use the AWS_* variables: credentials with AWS_SESSION_TOKEN expire, but the swarm"
              + " keeps using them; unset it, and use a permanent access key");
    }
    String id = variables.getOrDefault("AWS_ACCESS_KEY_ID", "");
    String secret = variables.getOrDefault("AWS_SECRET_ACCESS_KEY", "");
    return BackupCredentials.newBuilder()
        .setS3AccessKeyId(id)
        .setS3SecretAccessKey(secret)
        .setS3Region(variables.getOrDefault("AWS_DEFAULT_REGION", ""))
        .build();
  }

  /**
   * Sends a request with a recovery file. If the file's S3 keys fail, tries again with those in the
   * {@code AWS_*} variables. The variables come second, because they may be for another store.
   */
  static <R> R withFallback(CommandContext context, ParsedFlags flags, Request<R> request)
      throws IOException {
    String text = RecoveryFileFlags.read(context, flags);
    try {
      return request.send(text);
    } catch (IOException failure) {
      if (!Reason.of(failure).contains(BackupTargets.UNUSABLE)) {
        throw failure;
      }
      Optional<String> replaced;
      try {
        replaced = BackupTargets.withS3Keys(text, read(context));
      } catch (IOException | RejectedException e) {
        throw new IOException(Reason.of(failure) + "; " + Reason.of(e), e);
      }
      if (replaced.isEmpty()) {
        throw failure;
      }
      context.warn(Reason.of(failure) + "; trying the keys in the AWS_* variables");
      return request.send(replaced.get());
    }
  }
}
