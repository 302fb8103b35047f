package dev.swarm.cli.json.diff;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.Json;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceSpecDiffTest {
  private static List<String> paths(String before, String after) throws IOException {
    return ServiceSpecDiff.between(json(before), json(after)).fields().stream()
        .map(ServiceSpecDiff.FieldChange::path)
        .toList();
  }

  private static JsonNode json(String text) throws IOException {
    return Json.parse(text.replace('\'', '"'));
  }

  @Test
  void defaultsFromTheDaemonAreNoChange() throws IOException {
    String stored =
        """
        {'Mode':{'Replicated':{'Replicas':1}},'EndpointSpec':{'Mode':'vip'},
         'UpdateConfig':{'Parallelism':1,'FailureAction':'pause','Order':'stop-first','MaxFailureRatio':0.10000000149},
         'TaskTemplate':{'Runtime':'container','ForceUpdate':0,'Resources':{'MemorySwappiness':null},
           'RestartPolicy':{'Condition':'any','MaxAttempts':0},'Networks':[{'Target':'net'}],
           'ContainerSpec':{'Image':'docker.io/library/a:latest','Isolation':'default','DNSConfig':{},
             'Privileges':{'CredentialSpec':null,'NoNewPrivileges':false}}}}
        """;
    String built =
        """
        {'Mode':{'Replicated':{}},'UpdateConfig':{'Parallelism':1,'MaxFailureRatio':0.1},
         'TaskTemplate':{'Networks':[{'Target':'net'}],'ContainerSpec':{'Image':'a'}}}
        """;
    assertEquals(List.of(), paths(stored, built));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{} | {'Init':false} | Init",
        "{} | {'StopGracePeriod':0} | StopGracePeriod",
        "{} | {'Labels':{'a':''}} | Labels[a]",
        "{'Env':['A']} | {'Env':['A=']} | Env[A]",
        "{'Args':['a','b']} | {'Args':['b','a']} | Args",
        "{} | {'Args':['']} | Args",
        "{'Hosts':['1 a','2 a']} | {'Hosts':['2 a','1 a']} | Hosts",
        "{'User':'0'} | {} | User",
        "{} | {'Ulimits':[{'Name':'core','Soft':0,'Hard':0}]} | Ulimits[core]",
        "{} | {'Mounts':[{'Type':'tmpfs','Target':'/t'}]} | Mounts[/t].Type",
        "{} | {'Future':[{'A':1}]} | Future[0].A"
      })
  void meaningfulEmptyValuesAndOrdersAreChanges(String before, String after, String path)
      throws IOException {
    String spec = "{'TaskTemplate':{'ContainerSpec':%s}}";
    assertEquals(
        List.of("TaskTemplate.ContainerSpec." + path),
        paths(spec.formatted(before), spec.formatted(after)));
  }
}
