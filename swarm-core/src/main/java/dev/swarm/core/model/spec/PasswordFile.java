package dev.swarm.core.model.spec;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.text.TextDecoder;
import docker.swarmkit.v1.SecretReference;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The users of an htpasswd file with bcrypt hashes. */
public final class PasswordFile {
  /** Each wrong password takes CPU time from all sites: about 60 ms at this cost. */
  private static final int COST_MAX = 10;

  private static final int COST_MIN = 4;
  private static final int BYTES_MAX = 32 << 10;
  private static final Pattern USER = Pattern.compile("[\\p{L}\\p{N}_.@+-]{1,64}");
  private static final Pattern BCRYPT = Pattern.compile("\\$2[aby]\\$(\\d\\d)\\$[./A-Za-z0-9]{53}");

  private final SortedMap<String, String> hashes = new TreeMap<>();

  private final SecretReference secret;

  private PasswordFile(SecretReference secret) {
    this.secret = secret;
  }

  /** {@code name} is the file's name in error messages. */
  static PasswordFile parse(SecretReference secret, ByteString data, String name)
      throws RouteOptionException {
    if (data.isEmpty()) {
      throw new RouteOptionException(
          "the proxy cannot read %s, which has a driver: use a secret with data".formatted(name));
    }
    List<String> lines;
    try {
      lines = TextDecoder.read(data.newInput(), name, BYTES_MAX).lines().toList();
    } catch (IOException e) {
      throw new RouteOptionException(String.valueOf(e.getMessage()));
    }
    PasswordFile file = new PasswordFile(secret);
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      if (!line.isEmpty() && !line.startsWith("#")) {
        file.add(line, "line %d of %s".formatted(i + 1, name));
      }
    }
    if (file.hashes.isEmpty()) {
      throw malformed(name + " has no users");
    }
    return file;
  }

  private void add(String line, String position) throws RouteOptionException {
    // A third field is a comment.
    String[] fields = line.split(":", 3);
    Matcher hash = BCRYPT.matcher(fields.length < 2 ? "" : fields[1].strip());
    if (!hash.matches()) {
      throw malformed(position + " is not USER:HASH with a bcrypt hash");
    }
    int cost = Integer.parseInt(hash.group(1));
    if (cost < COST_MIN || cost > COST_MAX) {
      throw malformed(
          "%s needs a bcrypt cost from %d to %d, because all sites share the proxy's CPU"
              .formatted(position, COST_MIN, COST_MAX));
    }
    String user = fields[0].strip();
    if (!USER.matcher(user).matches()) {
      throw new RouteOptionException(
          position + " has an invalid user name: use up to 64 letters, digits and _.@+-");
    }
    if (hashes.put(user, hash.group()) != null) {
      throw new RouteOptionException(position + " repeats a user: remove one of the lines");
    }
  }

  private static RouteOptionException malformed(String cause) {
    return new RouteOptionException(cause + ": create each line with 'htpasswd -nB USER'");
  }

  /** Returns the service's reference to the file. */
  public SecretReference secret() {
    return secret;
  }

  /** Returns the secret's name, without the number of a superseded version. */
  public String name() {
    return secret.getSecretName().split("@", 2)[0];
  }

  /** Returns each user's hash, which must stay out of configs and logs. */
  public SortedMap<String, String> hashes() {
    return Collections.unmodifiableSortedMap(hashes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PasswordFile file && hashes.equals(file.hashes);
  }

  @Override
  public int hashCode() {
    return hashes.hashCode();
  }
}
