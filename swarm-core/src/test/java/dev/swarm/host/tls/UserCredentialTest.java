package dev.swarm.host.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.net.HostPort;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.UserAuthority;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class UserCredentialTest {
  private static final SecureRandom RANDOM = new SecureRandom();

  private final UserCredential credential = credential();

  private static UserCredential credential() {
    UserAuthority authority = UserAuthority.create(RANDOM);
    KeyPair keys = PrivateKeys.generate(RANDOM);
    Instant now = Instant.ofEpochSecond(1_700_000_000);
    return new UserCredential(
        "ci",
        List.of(new HostPort("192.0.2.1", 2376)),
        List.of(new HostPort("192.0.2.1", 2377), new HostPort("2001:db8::1", 2377)),
        keys.getPrivate(),
        authority.issueUser("ci", keys.getPublic(), now, now.plusSeconds(60), RANDOM),
        authority.certificate());
  }

  @Test
  void aFileSurvivesWindowsLineEndsAndUnknownLines() {
    assertEquals(
        credential, UserCredential.parse("later: x\n" + credential.format().replace("\n", "\r\n")));
  }

  @Test
  void aDamagedFileIsRejectedWithoutQuotingIt() {
    String text = credential.format();
    for (String damaged :
        List.of(
            "",
            text.replace("user: ci\n", ""),
            text.replace(":2376", ""),
            text.replace(credential.keyPem(), ""),
            text.replace("PRIVATE KEY-----\nM", "PRIVATE KEY-----\nA"),
            text.replace(credential.authorityPem(), credential().authorityPem()),
            text + " ".repeat(70_000))) {
      String message =
          String.valueOf(
              assertThrows(IllegalArgumentException.class, () -> UserCredential.parse(damaged))
                  .getMessage());
      assertTrue(
          message.startsWith("this is not a credential file") && message.length() < 150, message);
    }
  }
}
