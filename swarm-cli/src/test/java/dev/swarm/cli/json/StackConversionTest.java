package dev.swarm.cli.json;

import static dev.swarm.testing.ComposeFixture.VARIABLES;
import static dev.swarm.testing.ComposeFixture.spec;
import static dev.swarm.testing.ComposeFixture.web;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import dev.swarm.cli.connection.Json;
import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares Compose specs with the Engine API requests that earlier releases sent for them. */
class StackConversionTest {
  private static final String C = "/TaskTemplate/ContainerSpec";

  @TempDir Path folder = Path.of("");

  private static Arguments c(String keys, String pointer, String json) {
    return Arguments.of(keys, pointer, json);
  }

  static Stream<Arguments> converted() {
    return Stream.of(
        c("image: a/b:1", C + "/Image", "'a/b:1'"),
        c("image: 'nginx:${TAG}'", "/Labels/com.docker.stack.image", "'nginx:1.27'"),
        c("{}", "/Name", "'app_web'"),
        c("{}", "/Labels/com.docker.stack.namespace", "'app'"),
        c("{}", C + "/Labels", "{'com.docker.stack.namespace':'app'}"),
        c("{}", C + "/Privileges", "{'CredentialSpec':null,'SELinuxContext':null}"),
        c("{}", "/TaskTemplate/Networks", "[{'Target':'app_default','Aliases':['web']}]"),
        c("{}", "/Mode", "{'Replicated':{}}"),
        c("{}", "/EndpointSpec", "{}"),
        c("{}", "/TaskTemplate/Resources", "{}"),
        c("command: sh -c 'echo $$X'", C + "/Args", "['sh','-c','echo $X']"),
        c("command: [sh, 1]", C + "/Args", "['sh','1']"),
        c("entrypoint: /a b", C + "/Command", "['/a','b']"),
        c("environment: [B=2, A=1, HOME, NONE]", C + "/Env", "['A=1','B=2','HOME=/root','NONE']"),
        c(
            "environment: {A: 1, B: 0.50, C: , HOME: ''}",
            C + "/Env",
            "['A=1','B=0.5','C','HOME=/root']"),
        c("labels: [a=1, b]", C + "/Labels", "{'a':'1','b':'','com.docker.stack.namespace':'app'}"),
        c("hostname: h", C + "/Hostname", "'h'"),
        c("user: 1000", C + "/User", "'1000'"),
        c("group_add: [1, docker]", C + "/Groups", "['1','docker']"),
        c("working_dir: /w", C + "/Dir", "'/w'"),
        c("tty: true", C + "/TTY", "true"),
        c("stdin_open: yes", C + "/OpenStdin", "true"),
        c("read_only: '${YES}'", C + "/ReadOnly", "true"),
        c("init: false", C + "/Init", "false"),
        c("stop_signal: SIGINT", C + "/StopSignal", "'SIGINT'"),
        c("stop_grace_period: 1m30s", C + "/StopGracePeriod", "90000000000"),
        c("isolation: hyperv", C + "/Isolation", "'hyperv'"),
        c("oom_score_adj: -5", C + "/OomScoreAdj", "-5"),
        c("dns: 1.1.1.1", C + "/DNSConfig/Nameservers", "['1.1.1.1']"),
        c("dns: [1.1.1.1, '::1']", C + "/DNSConfig/Nameservers", "['1.1.1.1','::1']"),
        c("dns_search: [a.b]", C + "/DNSConfig/Search", "['a.b']"),
        c("dns_opt: [x]", C + "/DNSConfig/Options", "['x']"),
        c("extra_hosts: ['a:1.2.3.4', 'b=[::1]']", C + "/Hosts", "['1.2.3.4 a','::1 b']"),
        c("extra_hosts: {a: 1.2.3.4}", C + "/Hosts", "['1.2.3.4 a']"),
        c("cap_add: [net_admin]", C + "/CapabilityAdd", "['CAP_NET_ADMIN']"),
        c("cap_drop: [ALL, CHOWN]", C + "/CapabilityDrop", "['ALL']"),
        c("sysctls: {net.x: 1}", C + "/Sysctls", "{'net.x':'1'}"),
        c(
            "ulimits: {nproc: 5, nofile: {soft: 1, hard: 2}}",
            C + "/Ulimits",
            "[{'Name':'nofile','Hard':2,'Soft':1},{'Name':'nproc','Hard':5,'Soft':5}]"),
        c(
            "healthcheck: {test: curl x, retries: 3, timeout: 1s, start_interval: 2s}",
            C + "/Healthcheck",
            "{'Test':['CMD-SHELL','curl x'],'Timeout':1000000000,'StartInterval':2000000000,"
                + "'Retries':3}"),
        c("healthcheck: {disable: true}", C + "/Healthcheck", "{'Test':['NONE']}"),
        c(
            "logging: {driver: syslog, options: {a: 1, b: }}",
            "/TaskTemplate/LogDriver",
            "{'Name':'syslog','Options':{'a':'1','b':''}}"),
        c(
            "ports: ['80', '8080:81/udp', '9000-9001:90-91', '127.0.0.1:5:6']",
            "/EndpointSpec/Ports",
            "[{'Protocol':'tcp','TargetPort':80,'PublishMode':'ingress'},"
                + "{'Protocol':'tcp','TargetPort':6,'PublishedPort':5,'HostIP':'127.0.0.1',"
                + "'PublishMode':'ingress'},"
                + "{'Protocol':'udp','TargetPort':81,'PublishedPort':8080,'PublishMode':'ingress'},"
                + "{'Protocol':'tcp','TargetPort':90,'PublishedPort':9000,'PublishMode':'ingress'},"
                + "{'Protocol':'tcp','TargetPort':91,'PublishedPort':9001,'PublishMode':'ingress'}]"),
        c(
            "ports: [{target: 80, published: '81', mode: host, protocol: udp, name: x}]",
            "/EndpointSpec/Ports",
            "[{'Protocol':'udp','TargetPort':80,'PublishedPort':81,'PublishMode':'host'}]"),
        c(
            "ports: [{target: 80, published: 81, mode: host, host_ip: '::1'}, '0.0.0.0:82:80']",
            "/EndpointSpec/Ports",
            "[{'Protocol':'tcp','TargetPort':80,'PublishedPort':81,'HostIP':'::1','PublishMode':'host'},"
                + "{'Protocol':'tcp','TargetPort':80,'PublishedPort':82,'PublishMode':'ingress'}]"),
        c(
            "volumes: [data:/d]",
            C + "/Mounts",
            "[{'Type':'volume','Source':'app_data','Target':'/d',"
                + "'VolumeOptions':{'Labels':{'com.docker.stack.namespace':'app'}}}]"),
        c(
            "volumes: [nfs:/d:nocopy]",
            C + "/Mounts/0/VolumeOptions",
            "{'NoCopy':true,'Labels':{'a':'b','com.docker.stack.namespace':'app'},"
                + "'DriverConfig':{'Name':'local','Options':{'type':'nfs'}}}"),
        c(
            "volumes: [out:/d]",
            C + "/Mounts",
            "[{'Type':'volume','Source':'real','Target':'/d','VolumeOptions':{}}]"),
        c(
            "volumes: ['/a:/b:ro,rslave']",
            C + "/Mounts",
            "[{'Type':'bind','Source':'/a','Target':'/b','ReadOnly':true,"
                + "'BindOptions':{'Propagation':'rslave'}}]"),
        c("volumes: ['~/a:/b']", C + "/Mounts/0/Source", "'/root/a'"),
        c("volumes: ['c:\\x:/b']", C + "/Mounts/0/Source", "'c:\\\\x'"),
        c(
            "volumes: [{type: tmpfs, target: /t, tmpfs: {size: 1k, mode: 01777}}]",
            C + "/Mounts",
            "[{'Type':'tmpfs','Target':'/t','TmpfsOptions':{'SizeBytes':1024,'Mode':1023}}]"),
        c(
            "volumes: [{type: cluster, source: 'group:g', target: /t}]",
            C + "/Mounts",
            "[{'Type':'cluster','Source':'group:g','Target':'/t','ClusterOptions':{}}]"),
        c(
            "tmpfs: [/a, '/b:size=1m,mode=0700,ro']",
            C + "/Mounts",
            "[{'Type':'tmpfs','Target':'/a'},{'Type':'tmpfs','Target':'/b',"
                + "'TmpfsOptions':{'SizeBytes':1048576,'Mode':448},'ReadOnly':true}]"),
        c(
            "networks: [out, named, back]",
            "/TaskTemplate/Networks",
            "[{'Target':'app_back','Aliases':['web']},{'Target':'mine','Aliases':['web']},"
                + "{'Target':'out','Aliases':['web']}]"),
        c(
            "networks: {back: {aliases: [w], driver_opts: {a: 1}}}",
            "/TaskTemplate/Networks",
            "[{'Target':'app_back','Aliases':['w','web'],'DriverOpts':{'a':'1'}}]"),
        c(
            "secrets: [pin, {source: key, target: /k, uid: '1', mode: 0400}]",
            C + "/Secrets",
            "[{'File':{'Name':'/k','UID':'1','GID':'0','Mode':256},'SecretName':'app_key'},"
                + "{'File':{'Name':'pin','UID':'0','GID':'0','Mode':292},'SecretName':'pincode'}]"),
        c(
            "configs: [motd]",
            C + "/Configs",
            "[{'File':{'Name':'motd','UID':'0','GID':'0','Mode':292},'ConfigName':'app_motd'}]"),
        c(
            "credential_spec: {config: cred}",
            C + "/Privileges/CredentialSpec",
            "{'Config':'app_cred'}"),
        c(
            "credential_spec: {config: cred}",
            C + "/Configs",
            "[{'Runtime':{},'ConfigName':'app_cred'}]"),
        c("credential_spec: {file: f.json}", C + "/Privileges/CredentialSpec", "{'File':'f.json'}"),
        c("deploy: {replicas: 3}", "/Mode", "{'Replicated':{'Replicas':3}}"),
        c("deploy: {replicas: '${COUNT}'}", "/Mode", "{'Replicated':{'Replicas':4}}"),
        c("scale: 2", "/Mode", "{'Replicated':{'Replicas':2}}"),
        c("deploy: {mode: global}", "/Mode", "{'Global':{}}"),
        c("deploy: {mode: global-job}", "/Mode", "{'GlobalJob':{}}"),
        c(
            "deploy: {mode: replicated-job, replicas: 2}",
            "/Mode",
            "{'ReplicatedJob':{'MaxConcurrent':2,'TotalCompletions':2}}"),
        c("deploy: {endpoint_mode: dnsrr}", "/EndpointSpec/Mode", "'dnsrr'"),
        c("deploy: {labels: {a: 1}}", "/Labels/a", "'1'"),
        c("deploy: {update_config: {}}", "/UpdateConfig", "{'Parallelism':1,'MaxFailureRatio':0}"),
        c(
            "deploy: {rollback_config: {parallelism: 0, delay: 1s, failure_action: continue,"
                + " monitor: 2s, max_failure_ratio: 0.5, order: start-first}}",
            "/RollbackConfig",
            "{'Parallelism':0,'Delay':1000000000,'FailureAction':'continue',"
                + "'Monitor':2000000000,'MaxFailureRatio':0.5,'Order':'start-first'}"),
        c(
            "deploy: {resources: {limits: {cpus: 0.5, memory: 1g, pids: 9}}}",
            "/TaskTemplate/Resources/Limits",
            "{'NanoCPUs':500000000,'MemoryBytes':1073741824,'Pids':9}"),
        c(
            "deploy: {resources: {reservations: {generic_resources: [{discrete_resource_spec:"
                + " {kind: gpu, value: 2}}]}}}",
            "/TaskTemplate/Resources/Reservations/GenericResources",
            "[{'DiscreteResourceSpec':{'Kind':'gpu','Value':2}}]"),
        c(
            "deploy: {restart_policy: {condition: none, delay: 1s, max_attempts: 2, window: 3s}}",
            "/TaskTemplate/RestartPolicy",
            "{'Condition':'none','Delay':1000000000,'MaxAttempts':2,'Window':3000000000}"),
        c("restart: always", "/TaskTemplate/RestartPolicy", "{'Condition':'any'}"),
        c(
            "restart: 'on-failure:3'",
            "/TaskTemplate/RestartPolicy",
            "{'Condition':'on-failure','MaxAttempts':3}"),
        c(
            "deploy: {placement: {constraints: [node.role == worker], preferences: [{spread:"
                + " node.labels.z}], max_replicas_per_node: 2}}",
            "/TaskTemplate/Placement",
            "{'Constraints':['node.role == worker'],'Preferences':[{'Spread':"
                + "{'SpreadDescriptor':'node.labels.z'}}],'MaxReplicas':2}"),
        c(
            "ports: [{target: '80', published: '08080'}]",
            "/EndpointSpec/Ports/0",
            "{'Protocol':'tcp','TargetPort':80,'PublishedPort':8080,'PublishMode':'ingress'}"),
        c(
            "deploy: {replicas: '3', update_config: {parallelism: '2', max_failure_ratio: '0.5'}}",
            "/Mode",
            "{'Replicated':{'Replicas':3}}"),
        c("healthcheck: {test: x, retries: '3'}", C + "/Healthcheck/Retries", "3"),
        c("secrets: [{source: key, mode: '0400'}]", C + "/Secrets/0/File/Mode", "256"),
        c("tty: 'true'", C + "/TTY", "true"),
        c("environment: {A: true, B: null, C: 1, D: ''}", C + "/Env", "['A=true','B','C=1','D=']"),
        c("labels: {a: false, b: null}", C + "/Labels/a", "'false'"),
        c(
            "command: null\nports: null\ndeploy: null\nnetworks: {back: null}",
            C + "/Image",
            "'nginx'"),
        c("user: '${PW:-$2y$05$abc}'", C + "/User", "'$2y$05$abc'"),
        c("user: '${PW:-${TAG}$$}'", C + "/User", "'1.27$'"),
        c("isolation: HyperV", C + "/Isolation", "'hyperv'"),
        c("stop_grace_period: 0s", C + "/StopGracePeriod", "0"),
        c("healthcheck: {interval: 0s, retries: 0}", C + "/Healthcheck", "{}"),
        c("deploy: {replicas: 0}", "/Mode", "{'Replicated':{'Replicas':0}}"),
        c("deploy: {mode: replicated-job}", "/Mode", "{'ReplicatedJob':{}}"),
        c("deploy: {restart_policy: {delay: 0s}}", "/TaskTemplate/RestartPolicy", "{'Delay':0}"),
        c("secrets: [{source: key, mode: 4294967295}]", C + "/Secrets/0/File/Mode", "4294967295"),
        c(
            "volumes: [{type: image, source: a, target: /b, image: {subpath: s}}]",
            C + "/Mounts",
            "[{'Type':'image','Source':'a','Target':'/b','ImageOptions':{'Subpath':'s'}}]"),
        c(
            "volumes: [{type: bind, source: /a, target: /b, consistency: CACHED, bind:"
                + " {create_host_path: true}}]",
            C + "/Mounts",
            "[{'Type':'bind','Source':'/a','Target':'/b','Consistency':'cached',"
                + "'BindOptions':{'CreateMountpoint':true}}]"),
        c(
            "runtime: process\nentrypoint: a\ncommand: b\nstop_grace_period: 1s",
            "/TaskTemplate/ProcessSpec",
            "{'Command':['a','b'],'StopGracePeriod':1000000000}"),
        c("x-mine: [1]\nbuild: .\ndepends_on: {db: {condition: x}}", C + "/Image", "'nginx'"));
  }

  @ParameterizedTest
  @MethodSource("converted")
  void eachComposeKeySetsItsSpecField(String keys, String pointer, String json) throws IOException {
    ServiceSpec spec = web(keys.equals("{}") ? "" : keys);
    ObjectNode written = ServiceJsonMappings.SERVICE_SPEC.write(spec);
    JsonPointer field = JsonPointer.compile(pointer);
    JsonNode expected = Json.parse(json.replace('\'', '"'));
    if (written.at(field.head()) instanceof ArrayNode list) {
      list.set(field.last().getMatchingIndex(), expected);
    } else {
      written.withObject(field.head()).set(field.last().getMatchingProperty(), expected);
    }
    assertEquals(read(ServiceJsonMappings.SERVICE_SPEC, written), spec, keys);
  }

  private static Message read(ProtobufJsonMapping mapping, JsonNode json) {
    JsonValueWithPath body = JsonValueWithPath.body(json, Integer.MAX_VALUE);
    Message message = mapping.read(body);
    assertEquals(List.of(), body.unknownFields());
    return message;
  }

  /** Checks that the spec, and the JSON that is sent for it, mean the same as {@code json}. */
  private static void assertMeans(String json, ProtobufJsonMapping mapping, Message spec)
      throws IOException {
    assertEquals(read(mapping, Json.parse(json)), spec);
    assertEquals(spec, read(mapping, mapping.write(spec)));
  }

  @Test
  void valueOfWrongTypeOrSizeIsEitherAcceptedOrRejectedWithItsFilePosition() {
    List<String> values =
        List.of(
            "1e999999999",
            "1e-320",
            "99999999999999999999",
            "4294967296",
            "-1",
            ".nan",
            "~",
            "''",
            "true",
            "[]",
            "[[a]]",
            "{a: {b: c}}",
            "🐳",
            "!!int x",
            "!!float x",
            "!!bool x",
            "a".repeat(5000));
    Map<String, String> failures = new TreeMap<>();
    for (Arguments example : converted().toList()) {
      String keys = String.valueOf(example.get()[0]);
      for (MatchResult word : Pattern.compile("[\\w.]+").matcher(keys).results().toList()) {
        for (String value : values) {
          String changed = keys.substring(0, word.start()) + value + keys.substring(word.end());
          try {
            ServiceSpec spec = web(changed);
            ProtobufJsonMapping mapping = ServiceJsonMappings.SERVICE_SPEC;
            assertEquals(spec, read(mapping, mapping.write(spec)), changed);
          } catch (ComposeError e) {
            assertTrue(String.valueOf(e.getMessage()).startsWith("stdin:"), e::getMessage);
          } catch (IOException | RuntimeException | StackOverflowError e) {
            failures.putIfAbsent(e.getClass() + " at " + e.getStackTrace()[0], changed);
          }
        }
      }
    }
    assertEquals(Map.of(), failures);
  }

  @Test
  void onlyNetworksThatServicesUseAreCreated() throws IOException {
    StackSpec stack =
        spec(
            """
            services:
              a: {image: x, networks: [back, out]}
            networks:
              back: {attachable: true, internal: true, driver_opts: {k: v}, labels: [l=1],
                ipam: {driver: d, config: [{subnet: 10.1.0.0/16}]}}
              out: {external: true, name: real}
              unused: {}
            """);
    assertEquals(
        List.of("app_back", "real"),
        stack.getServices(0).getSpec().getTask().getNetworksList().stream()
            .map(NetworkAttachmentConfig::getTarget)
            .toList());
    assertEquals(1, stack.getNetworksCount());
    assertMeans(
        "{\"Name\":\"app_back\",\"CheckDuplicate\":true,\"Driver\":\"overlay\","
            + "\"Options\":{\"k\":\"v\"},\"Internal\":true,\"Attachable\":true,"
            + "\"Labels\":{\"l\":\"1\",\"com.docker.stack.namespace\":\"app\"},"
            + "\"IPAM\":{\"Driver\":\"d\",\"Config\":[{\"Subnet\":\"10.1.0.0/16\"}]}}",
        NetworkJsonMappings.CREATE,
        stack.getNetworks(0));
  }

  @Test
  void secretAndConfigRequestsIncludeTheirData() throws IOException {
    Files.writeString(folder.resolve("key"), "hello\n");
    Files.writeString(
        folder.resolve("c.yml"),
        """
        secrets:
          file: {file: key}
          vault: {driver: v, driver_opts: {a: b}}
          env: {environment: TAG, template_driver: golang}
          out: {external: true}
        configs:
          text: {content: "hello\\n", name: n, labels: {a: 1}}
        """);
    StackSpec stack =
        ComposeFile.read(List.of(folder.resolve("c.yml")), VARIABLES).toSpec("app", false);
    String labels = "\"Labels\":{\"com.docker.stack.namespace\":\"app\"}";
    List<String> secrets =
        List.of(
            "{\"Name\":\"app_file\"," + labels + ",\"Data\":\"aGVsbG8K\"}",
            "{\"Name\":\"app_vault\","
                + labels
                + ",\"Driver\":{\"Name\":\"v\",\"Options\":{\"a\":\"b\"}}}",
            "{\"Name\":\"app_env\","
                + labels
                + ",\"Data\":\"MS4yNw==\",\"Templating\":{\"Name\":\"golang\"}}");
    assertEquals(secrets.size(), stack.getSecretsCount());
    for (int i = 0; i < secrets.size(); i++) {
      assertMeans(secrets.get(i), SecretAndConfigJsonMappings.SECRET_SPEC, stack.getSecrets(i));
    }
    assertEquals(1, stack.getConfigsCount());
    assertMeans(
        "{\"Name\":\"n\",\"Labels\":{\"a\":\"1\",\"com.docker.stack.namespace\":\"app\"},"
            + "\"Data\":\"aGVsbG8K\"}",
        SecretAndConfigJsonMappings.CONFIG_SPEC,
        stack.getConfigs(0));
  }
}
