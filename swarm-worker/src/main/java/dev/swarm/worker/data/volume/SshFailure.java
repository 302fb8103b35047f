package dev.swarm.worker.data.volume;

import dev.swarm.v1.BackupCredentials;
import dev.swarm.worker.data.volume.ResticOutput.Symptom;
import java.util.Optional;
import java.util.regex.Pattern;

/** Explains why ssh could not log in to an SFTP server. ssh's own advice names temporary files. */
final class SshFailure {
  /**
   * PEM's two headers for an encrypted key, or the start of OpenSSH's format in Base64 with any
   * cipher but "none".
   */
  private static final Pattern ENCRYPTED_KEY =
      Pattern.compile("BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED|b3BlbnNzaC1rZXktdjEAAAAA(?!BG5vbm)");

  private SshFailure() {}

  /** Returns the cause and the remedy. */
  static Optional<String> of(ResticOutput output, BackupCredentials credentials) {
    if (output.has(Symptom.HOST_KEY_CHANGED)) {
      return explain(
          "the SFTP server's host key has changed; if its administrator confirms that, save the"
              + " new key with ssh-keyscan",
          "--known-hosts");
    }
    if (output.has(Symptom.HOST_KEY_UNKNOWN)) {
      return explain(
          "the known hosts have no key for the SFTP server's name and port; save its key with"
              + " ssh-keyscan",
          "--known-hosts");
    }
    if (!output.has(Symptom.SSH_KEY_REFUSED)) {
      return Optional.empty();
    }
    // In batch mode, ssh skips such a key without a message.
    if (ENCRYPTED_KEY.matcher(credentials.getSshKey()).find()) {
      return explain(
          "the SSH key has a passphrase, which a backup cannot enter; remove it from a copy of the"
              + " key with ssh-keygen -p",
          "--ssh-key");
    }
    if (output.has(Symptom.SSH_KEY_INVALID)) {
      return explain("ssh cannot read the SSH key; find an intact private key", "--ssh-key");
    }
    return explain(
        "the SFTP server refuses the user or the SSH key; authorize the key there, or choose"
            + " another key",
        "--ssh-key");
  }

  private static Optional<String> explain(String text, String flag) {
    return Optional.of(
        "%s, and pass that file with %s (to change enabled backups, run 'swarm backup update %s FILE --recovery-file FILE')"
            .formatted(text, flag, flag));
  }
}
