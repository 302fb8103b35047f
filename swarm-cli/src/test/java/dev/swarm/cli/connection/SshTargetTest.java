package dev.swarm.cli.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class SshTargetTest {
  private static List<String> words(String url, String identity) {
    List<String> all = SshTarget.parse(url).command(identity, "true");
    return all.subList(all.indexOf("ServerAliveCountMax=3") + 1, all.size());
  }

  @Test
  void userPortAndIdentityArePassedToSshOnlyIfGiven() {
    assertEquals(List.of("--", "web1", "true"), words("ssh://web1", ""));
    assertEquals(
        List.of("-i", "a b", "-l", "root", "-p", "2222", "--", "10.0.0.1", "true"),
        words("ssh://root@10.0.0.1:2222", "a b"));
    assertEquals(
        List.of("-l", "root", "--", "fd00::1", "true"), words("ssh://root@[fd00::1]/", ""));
  }
}
