package dev.swarm.cli.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.connection.Json;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateConfig;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class JsonSpecEditorTest {
  private static String edit(String json, JsonSpecEditor.Edit<ServiceSpec.Builder> edit)
      throws IOException {
    return Json.text(
            JsonSpecEditor.edit(
                ServiceJsonMappings.SERVICE_SPEC,
                Json.parse(json.replace('\'', '"')),
                ServiceSpec.newBuilder(),
                edit))
        .replace('"', '\'');
  }

  @Test
  void unknownFieldsAndValuesSurviveAnEditOfTheirNeighbours() throws IOException {
    String spec =
        "{'New':[1,2.50],'TaskTemplate':{'Runtime':'plugin','PluginSpec':{'Name':'p'}},"
            + "'Mode':{'Future':{}},'UpdateConfig':{'Order':'future','Parallelism':%d,'New':null}}";
    assertEquals(
        spec.formatted(2), edit(spec.formatted(1), s -> s.getUpdateBuilder().setParallelism(2)));
  }

  @Test
  void unchangedListItemsKeepTheirUnknownFieldsWhenTheyMove() throws IOException {
    String spec = "{'TaskTemplate':{'ContainerSpec':{'Mounts':[%s]}}}";
    String kept = "{'Type':'future','Target':'/b','New':2},{'Target':'/c','ClusterOptions':{}}";
    assertEquals(
        spec.formatted(kept + ",{'Type':'bind','Target':'/d'}"),
        edit(
            spec.formatted("{'Target':'/a','New':1},null," + kept),
            s ->
                s.getTaskBuilder()
                    .getContainerBuilder()
                    .removeMounts(0)
                    .addMountsBuilder()
                    .setTarget("/d")));
  }

  @Test
  void theDefaultReplacesAnUnknownEnumValue() throws IOException {
    assertEquals(
        "{'UpdateConfig':{'Order':'stop-first'}}",
        edit(
            "{'UpdateConfig':{'Order':'future'}}",
            s -> s.getUpdateBuilder().setOrder(UpdateConfig.UpdateOrder.STOP_FIRST)));
  }

  @Test
  void clearedFieldsAndLabelsAreRemoved() throws IOException {
    assertEquals(
        "{'Labels':{'b':''}}",
        edit(
            "{'Name':'web','Labels':{'a':'1','b':''}}",
            s -> s.getAnnotationsBuilder().clearName().removeLabels("a")));
  }
}
