package dev.swarm.compose.file;

import static dev.swarm.testing.ComposeFixture.VARIABLES;
import static dev.swarm.testing.ComposeFixture.project;
import static dev.swarm.testing.ComposeFixture.spec;
import static dev.swarm.testing.ComposeFixture.web;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeError;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ComposeProjectTest {

  @TempDir Path folder = Path.of("");

  private static Arguments c(String keys, String message, String end) {
    return Arguments.of(keys, message, end);
  }

  static Stream<Arguments> refused() {
    return Stream.of(
        c("ports: ['a']", "4:13: services.web.ports[0]: \"a\": write [PUBLISHED:]", ""),
        c("ports: [{published: 1}]", "4:13: services.web.ports[0]: \"target:\" is missing", ""),
        c("ports: [{target: 70000}]", "services.web.ports[0].target: 70000 must be between", ""),
        c("ports: [" + "1-65535, ".repeat(1000) + "]", "ports[3]: the file has too many", ""),
        c("ports: 80", "4:12: services.web.ports: must be a list, not a number", ""),
        c("imagee: x", "4:5: services.web.imagee: unknown key \"imagee\"; did you mean", ""),
        c("qqq: x", "unknown key \"qqq\"; remove it, or prefix its name with \"x-\"", ""),
        c("tty: 1", "services.web.tty: must be true or false, not a number", ""),
        c("deploy: {replicas: 'x3'}", "\"x3\" must be a whole number", ""),
        c("tty: 'x'", "\"x\" must be true or false", ""),
        c("deploy: {replicas: -1}", "-1 cannot be negative", ""),
        c("deploy: {replicas: '${TAG}'}", "\"${TAG}\" must be a whole number", ""),
        c("deploy: {mode: global, replicas: 1}", "replicas can only be used with replicated", ""),
        c("deploy: {mode: all}", "\"all\" must be one of replicated, global", ""),
        c(
            "deploy: {resources: {limits: {cpus: x}}}",
            "must be a number of CPUs such as 1.5, not \"x\"",
            ""),
        c("stop_grace_period: 5", "must be a duration with its unit, such as 5s or 5m", ""),
        c("networks: [nope]", "4:16: services.web.networks[0]: undefined network \"nope\"", ""),
        c("networks: {nope: }", "4:16: services.web.networks.nope: undefined network", ""),
        c("volumes: [nope:/x]", "4:15: services.web.volumes[0]: undefined volume \"nope\"", ""),
        c("volumes: ['a:b:c:d']", "invalid volume \"a:b:c:d\": write source:target", ""),
        c("volumes: [{type: bind, target: /x}]", "invalid bind source, source cannot", ""),
        c("volumes: [{type: tmpfs, target: /x, bind: {}}]", "bind options are incompatible", ""),
        c("secrets: [nope]", "services.web.secrets[0]: undefined secret \"nope\"; declare", ""),
        c(
            "configs: [{target: x}]",
            "\"source:\" is missing: name the secret or config to mount",
            ""),
        c("credential_spec: {file: a, registry: b}", "only one of config, file and", ""),
        c("healthcheck: {disable: true, test: x}", "test and disable can't be set", ""),
        c("credential_spec: {file: ''}", "credential_spec.file: cannot be empty", ""),
        c("isolation: x", "isolation: \"x\" must be one of default, process, hyperv", ""),
        c("healthcheck: {retries: 2147483648}", "retries: 2147483648 is too large", ""),
        c("secrets: [{source: key, mode: -1}]", "mode: -1 cannot be negative", ""),
        c("secrets: [key, {source: pin, target: key}]", "two secrets have the same target", ""),
        c("runtime: process\ndeploy: {resources: {limits: {pids: 1}}}", "only to container", ""),
        c("env_file: \"a\\0\"", "env_file: cannot use the path", "NUL"),
        c("volumes: [\"./a\\0:/b\"]", "volumes[0]: cannot use the path", "NUL"),
        c("restart: sometimes", "unknown policy 'sometimes'", ""),
        c("command: 'a \"b'", "is never closed", ""),
        c("dns: nope", "must be an IP address, not \"nope\"", ""),
        c("ulimits: {nofile: {soft: 1}}", "a ulimit needs both \"soft:\" and \"hard:\"", ""),
        c("mem_limit: 1g", "set resource limits using deploy.resources", ""),
        c("extends: {service: x}", "not supported in a swarm: define the service in full", ""),
        c("hostname: a\nhostname: b", "5:5: services.web.hostname: this key was already", ""),
        c("hostname: !reset x", "the tag !reset is not supported", ""),
        c("hostname: ${NOPE:?set it}", "required variable NOPE is missing a value: set it", ""),
        c("hostname: ${", "invalid interpolation format; write $$", ""),
        c("hostname: [", "not valid YAML", ""),
        c("env_file: nope.env", "services.web.env_file: ", "no such file or directory"));
  }

  @ParameterizedTest
  @MethodSource("refused")
  void invalidServiceKeyIsReportedWithPositionAndCause(String keys, String message, String end) {
    ComposeError error = assertThrows(ComposeError.class, () -> web(keys));
    String text = String.valueOf(error.getMessage());
    assertTrue(text.startsWith("stdin:"), text);
    assertTrue(text.contains(message) && text.contains(end), text);
  }

  static Stream<Arguments> wholeFiles() {
    return Stream.of(
        Arguments.of("", "stdin: the file is empty"),
        Arguments.of("- a", "stdin:1:1: top-level object must be a mapping"),
        Arguments.of("service: {}", "stdin:1:1: service: unknown key \"service\"; did you mean"),
        Arguments.of("services: []", "stdin:1:11: services: must be a mapping, not a list"),
        Arguments.of("services: {a b: {image: x}}", "the name \"a b\" may only contain letters"),
        Arguments.of("services: {a: {}}", "stdin:1:15: services.a: no image"),
        Arguments.of("services: {a: x}", "services.a: must be a mapping, not a string"),
        Arguments.of("a: 1\n---\nb: 2", "stdin:3:1: a second document begins here"),
        Arguments.of("services: {a: &x [*x]}", "check for a YAML alias that refers to itself"),
        Arguments.of(
            "services: {a: &s {ports: [1-65535]}, b: *s, c: *s, d: *s}",
            "services.d: the file has too many ports"),
        Arguments.of("include: [x]", "pass the other file with an additional -c"),
        Arguments.of(
            "volumes: {v: {external: true, driver: x}}",
            "volumes.v: conflicting parameters \"external\" and \"driver\""),
        Arguments.of(
            "secrets: {s: {external: {name: a}, name: b}}", "\"external.name\" and \"name\""));
  }

  @ParameterizedTest
  @MethodSource("wholeFiles")
  void invalidFileStructureIsRejected(String yaml, String message) {
    ComposeError error = assertThrows(ComposeError.class, () -> spec(yaml));
    String text = String.valueOf(error.getMessage());
    assertTrue(text.contains(message), text);
  }

  @Test
  void unsupportedOptionInSeveralServicesYieldsOneWarning() throws IOException {
    ComposeProject composeProject =
        project(
            "services:\n  a: {image: x, build: ., links: [b], container_name: n}\n"
                + "  b: {image: x, build: ., ports: ['1.2.3.4:1:1']}\n");
    assertEquals(
        List.of(
            "Ignoring unsupported options: build, links\n\n",
            "Ignoring deprecated options:\n\n"
                + "container_name: Setting the container name is not supported.\n\n"),
        composeProject.warnings());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          volumes: ['data:/d:nocpy']        | unknown option "nocpy"; the mount is writable
          volumes: ['data:/d:ro,nocpy']     | unknown option "nocpy"; the mount is read-only
          volumes: ['/a:/d:Z']              | option "Z": a swarm does not relabel
          volumes: ['data:/d:ro,rw']        | option "rw" conflicts with "ro", which applies
          volumes: ['data:/d:rw,ro']        | option "rw" conflicts with "ro", which applies
          volumes: ['/a:/d:shared,rslave']  | option "shared" conflicts with "rslave"
          volumes: ['data:/d:ro,readonly']  | unknown option "readonly"; the mount is read-only
          tmpfs: '/t:ro,rw'                 | option "rw" conflicts with "ro"
          tmpfs: ['/t:size=1m,size=2m']     | option "size=1m" conflicts with "size=2m"
          volumes: [{type: volume, target: /d, volume: {subpath: s}}] | need a named volume
          """)
  void mountOptionThatIsNotAppliedCausesAWarningWithFileAndLine(String entry, String reason)
      throws IOException {
    List<String> warnings = project("services:\n  a:\n    " + entry + "\n    image: x").warnings();

    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(warnings.getFirst().startsWith("Ignoring stdin:3:"), warnings::toString);
    assertTrue(warnings.getFirst().contains(reason), warnings::toString);
  }

  @Test
  void validMountOptionsCauseNoWarning() throws IOException {
    String yaml =
        """
        services:
          a:
            image: x
            volumes: ['data:/a:ro,ro,nocopy', '/b:/b:rw,cached,rslave', /c]
            tmpfs: [/t, '/u:ro,size=1m,mode=1777']
        """;
    assertEquals(List.of(), project(yaml).warnings());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          default: {enable_ipv4: false}                 | 1
          default: {enable_ipv4: true}                  | 0
          default: {enable_ipv4: false, external: true} | 0
          unused: {enable_ipv4: false}                  | 0
          """)
  void disablingIpv4OnANetworkOfTheStackCausesAWarning(String network, int count)
      throws IOException {
    List<String> warnings =
        project("services: {a: {image: x}}\nnetworks: {" + network + "}").warnings();

    assertEquals(count, warnings.size(), warnings::toString);
    warnings.forEach(text -> assertTrue(text.contains("always has IPv4"), text));
  }

  @Test
  void secretWithMissingConflictingOrOversizedDataIsRejected() {
    for (String[] pair :
        new String[][] {
          {"file: /nowhere", "open /nowhere: no such file or directory"},
          {"file: /", "secrets.s.file: cannot read /: "},
          {"file: \"a\\0\"", "secrets.s.file: cannot use the path"},
          {"environment: NOPE", "the environment has no variable \"NOPE\""},
          {"file: a, content: b", "needs exactly one of"},
          {"labels: {}", "needs exactly one of"},
          {"content: " + "x".repeat(500 * 1024), "a secret must be smaller than 500 KiB"},
          {"driver: d, file: f", "\"driver\" and \"file\" conflict"}
        }) {
      ComposeError error =
          assertThrows(ComposeError.class, () -> spec("secrets: {s: {" + pair[0] + "}}"));
      assertTrue(String.valueOf(error.getMessage()).contains(pair[1]), error.getMessage());
    }
  }

  private ComposeProject load(String... files) throws IOException {
    List<String> paths = Stream.of(files).map(f -> folder.resolve(f).toString()).toList();
    return ComposeProject.load(paths, new ByteArrayInputStream(new byte[0]), VARIABLES, true);
  }

  @Test
  void laterComposeFilesOverrideEarlierOnes() throws IOException {
    Files.writeString(folder.resolve("web.env"), "# some\nX=file\nY=file\nEMPTY=\n");
    Files.writeString(
        folder.resolve("a.yml"),
        """
        x-base: &base {image: one, dns: [1.1.1.1], labels: {a: "1", b: "1"}}
        services:
          web:
            <<: *base
            env_file: [web.env, {path: nope, required: false}]
            environment: {Y: own}
            command: [a, b]
            ports: ["80:80", "81:81"]
            volumes: [./d:/d]
            logging: {driver: one, options: {a: b}}
            deploy: {replicas: 1, labels: {k: v}}
        """);
    Files.writeString(
        folder.resolve("b.yml"),
        """
        services:
          web:
            image: two
            dns: [2.2.2.2]
            labels: [b=2]
            command: [c]
            ports: ["81:82"]
            logging: {driver: two}
            deploy: {replicas: 2}
          more: {image: three}
        """);
    assertEquals(
        """
        services:
          more:
            image: three
          web:
            command:
              - c
            deploy:
              labels:
                k: v
              replicas: 2
            dns:
              - 1.1.1.1
              - 2.2.2.2
            environment:
              EMPTY: ''
              X: file
              'Y': own
            image: two
            labels:
              a: '1'
              b: '2'
            logging:
              driver: two
            ports:
              - mode: ingress
                protocol: tcp
                published: 80
                target: 80
              - mode: ingress
                protocol: tcp
                published: 81
                target: 82
            volumes:
              - source: FOLDER/d
                target: /d
                type: bind
        x-base:
          dns:
            - 1.1.1.1
          image: one
          labels:
            a: '1'
            b: '1'
        """
            .replace("FOLDER", folder.toString()),
        load("a.yml", "b.yml").yaml());
  }

  static Stream<Arguments> interpolated() {
    return Stream.of(
        Arguments.of("$TAG-${TAG}", "1.27-1.27"),
        Arguments.of("$$TAG", "$TAG"),
        Arguments.of("${NOPE}x$NOPE", "x"),
        Arguments.of("${EMPTY:-d}${EMPTY-d}", "d"),
        Arguments.of("${NOPE:-d}${NOPE-e}", "de"),
        Arguments.of("${NOPE:-${TAG:-x}}", "1.27"),
        Arguments.of("${NOPE:-a:b}", "a:b"),
        Arguments.of("${NOPE:-$2y$05$abc}", "$2y$05$abc"),
        Arguments.of("${TAG:-$2y$05$abc}", "1.27"),
        Arguments.of("${NOPE:-$5}", "$5"),
        Arguments.of("${NOPE:-$$5}", "$5"),
        Arguments.of("${TAG:?x}${EMPTY?x}", "1.27"),
        Arguments.of("${TAG:+yes}${EMPTY:+no}${EMPTY+set}", "yesset"));
  }

  @ParameterizedTest
  @MethodSource("interpolated")
  void environmentVariablesAreInterpolated(String text, String expected) throws IOException {
    ComposeProject composeProject = project("services: {a: {image: x, hostname: '" + text + "!'}}");
    assertTrue(
        composeProject.yaml().contains("hostname: " + expected + "!\n"), composeProject.yaml());
  }
}
