package dev.swarm.cli.daemon.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RewordedReplyTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          preview/swarm/volumes/db | n1 | {} | {"message":"use --force to delete it"} \
            | {"message":"to delete it, run 'swarm volume rm --force --node n1 db'"}
          stacks/shop/rollback | | {"Revision":3} | {"Warnings":["use --rerun-jobs to restore it"]} \
            | {"Warnings":["to restore it too, roll back with 'swarm stack rollback --rerun-jobs shop 3'"]}
          swarm/backups/restore | | {"Stack":"shop"} | {"message":"choose one with --from"} \
            | {"message":"choose a node with 'swarm volume restore --from NODE --stack shop'"}
          swarm/backups/restore | | {"Names":["/a b"]} | {"Notes":["get its files with --as"]} \
            | {"Notes":["get its files with 'swarm volume restore --as NEW '/a b''"]}
          services/s1/update | | ~~ | {"Spec":"use --force to delete it","Warnings":null} \
            | {"Spec":"use --force to delete it","Warnings":null}
          nodes/n1/update | | not JSON | ~~ | ~~
          """)
  void adviceNamesTheRequestsObject(
      String path, String node, String request, String reply, String expected) {
    byte[] reworded = RewordedReply.of(reply.getBytes(UTF_8), path, node, request.getBytes(UTF_8));

    assertEquals(expected, new String(reworded, UTF_8));
  }
}
