package dev.swarm.cli.client.render;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaskErrorShortenerTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          task: non-zero exit (1) | task: non-zero exit (1)
          failed to create task for container: failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: error during container init: exec: "--replicas": executable file not found in $PATH | exec: "--replicas": executable file not found in $PATH
          task shop_web.1 on node n1: pull failed: pull access denied for ngnix, repository does not exist or may require 'docker login' | pull failed: the image does not exist, or needs a login
          pull failed: manifest for nginx:typo not found: manifest unknown: manifest unknown | pull failed: the registry has no such image or tag
          pull failed: docker.io/library/nginx:typo: not found (image nginx:typo) | pull failed: the registry has no such image or tag
          pull failed: dial tcp: lookup regitsry.example on 192.0.2.1:53: no such host | pull failed: the registry's host name does not resolve
          pull failed: dial tcp 192.0.2.1:443: connect: connection refused (image a) | pull failed: the registry is unreachable
          pull failed: failed to register layer: write /usr/lib/a: no space left on device | pull failed: the node's disk is full
          pull failed: no matching manifest for linux/arm64/v8 in the manifest list entries | pull failed: the image is not built for the node's platform
          """)
  void longErrorIsReducedToItsCause(String error, String shown) {
    assertEquals(shown, TaskErrorShortener.shorten(error, 60));
  }
}
