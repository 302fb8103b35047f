package dev.swarm.cli.client.render;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Timestamp;
import dev.swarm.cli.json.ClusterVolumeJsonMappings;
import dev.swarm.cli.json.ImageJsonMappings;
import dev.swarm.cli.json.JobJsonMappings;
import dev.swarm.cli.json.ProxyJsonMappings;
import dev.swarm.cli.json.PushedImageJsonMappings;
import dev.swarm.cli.json.VolumeJsonMappings;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.ImageReport;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.ListRunsResponse;
import dev.swarm.v1.ProxyStatus;
import dev.swarm.v1.PushedImageList;
import dev.swarm.v1.VolumeCopy;
import dev.swarm.v1.VolumeMove;
import docker.swarmkit.v1.Volume;
import java.util.List;
import org.junit.jupiter.api.Test;

/** These tables read JSON by name, so each must know the names that the daemon writes. */
final class ExtensionTablesTest {
  private static final Timestamp TIME = Timestamp.newBuilder().setSeconds(60).setNanos(5).build();

  @Test
  void copyOfAVolume() {
    VolumeCopy.Builder copy =
        VolumeCopy.newBuilder()
            .setName("data")
            .setNodeId("n1")
            .setNodeName("one")
            .setDriver("local")
            .setState(VolumeCopy.State.LEFT_BEHIND)
            .addServices("a")
            .addServices("b")
            .setKind("single")
            .setInUse(true)
            .setSizeBytes(0)
            .addNotes("started without the data on two")
            .addNotes("conflicts with the copy on three");
    copy.getMoveBuilder()
        .setState(VolumeMove.State.COPYING)
        .setDestinationNodeName("four")
        .setSentBytes(25)
        .setTotalBytes(100);

    assertEquals(
        "data one n1 local Left behind a, b single true 0B started without the data on two;"
            + " conflicts with the copy on three;"
            + " moving to four (25% of 100B)\n",
        copies(copy, "Name Node NodeID Driver State Services Kind InUse Size Note"));
    copy.clear().getMoveBuilder().setEnded(true);
    assertEquals("N/A \n", copies(copy, "Size Note"));
  }

  private static String copies(VolumeCopy.Builder copy, String fields) {
    List<JsonNode> copies = List.of(VolumeJsonMappings.COPY.write(copy.build()));
    return VolumeFormatter.table(copies, List.of(), template(fields), true);
  }

  @Test
  void clusterVolume() {
    Volume.Builder volume = Volume.newBuilder().setId("v1").addServices("a");
    volume.getSpecBuilder().setGroup("g").getAnnotationsBuilder().setName("disk");
    volume.getSpecBuilder().getDriverBuilder().setName("csi");
    assertEquals("pending creation\n", clusterVolumes(volume, "Status"));

    volume.getVolumeInfoBuilder();
    assertEquals("created\n", clusterVolumes(volume, "Status"));

    volume.addPublishStatusBuilder().setMessage("busy");
    assertEquals(
        "v1 disk g csi active in use (1 node) busy\n",
        clusterVolumes(volume, "ID Name Group Driver Availability Status Error"));
    assertEquals(
        "disk csi In use (1 node) a cluster true busy\n",
        VolumeFormatter.table(
            List.of(),
            List.of(ClusterVolumeJsonMappings.VOLUME.write(volume.build())),
            template("Name Driver State Services Kind InUse Note"),
            false));

    volume.setPendingDelete(true).setError("denied");
    assertEquals("pending removal denied\n", clusterVolumes(volume, "Status Error"));
  }

  private static String clusterVolumes(Volume.Builder volume, String fields) {
    return ClusterVolumeFormatter.table(
        List.of(ClusterVolumeJsonMappings.VOLUME.write(volume.build())), template(fields));
  }

  @Test
  void images() {
    ImageReport.Builder report = ImageReport.newBuilder();
    report
        .addImagesBuilder()
        .setId("sha256:0123456789abcdef")
        .addNames("a:1")
        .setNodeId("n1")
        .setNodeName("one")
        .setSizeBytes(7)
        .setLastUsedAt(TIME)
        .setKeptFor("web");
    assertEquals(
        "one n1 a:1 0123456789ab 7B 1970-01-01T00:01:00Z web\n",
        ImageFormatter.table(
            ImageJsonMappings.REPORT.write(report.build()).path("Images"),
            template("Node NodeID Image ID Size LastUsedAt KeptFor")));

    PushedImageList.Builder pushed = PushedImageList.newBuilder();
    pushed
        .addImagesBuilder()
        .setStack("shop")
        .setReference("a:1@sha256:" + "0".repeat(64))
        .setCurrent(true)
        .setPlatform("linux")
        .setSizeBytes(7)
        .setPushedAt(TIME)
        .setCopies(2)
        .setKeptFor("web");
    assertEquals(
        "shop a:1 linux 7B 1970-01-01T00:01:00Z 2 web\n",
        ImageFormatter.pushed(
            PushedImageJsonMappings.LIST.write(pushed.build()).path("Images"),
            template("Stack Image Platform Size PushedAt Copies KeptFor")));
  }

  @Test
  void runsOfAJob() {
    ListRunsResponse.Builder runs = ListRunsResponse.newBuilder().setNextAt(TIME);
    runs.addRunsBuilder()
        .setNumber(3)
        .setState(JobRun.State.FAILED)
        .setTimes(2)
        .setStartedAt(TIME)
        .setEndedAt(TIME.toBuilder().setSeconds(62))
        .setMessage("exit 1");
    assertEquals(
        " 1970-01-01T00:01:00Z  next  \n"
            + "3 on request 1970-01-01T00:01:00Z failed (2 times) 2s exit 1\n",
        JobRunFormatter.render(
            JobJsonMappings.RUNS.write(runs.build()),
            template("Run Scheduled Started State Duration Message")));
  }

  @Test
  void domains() {
    ProxyStatus.Builder status = ProxyStatus.newBuilder();
    status.getSettingsBuilder();
    status.addDomainsBuilder().setName("new.test").addBackendsBuilder().setService("a").setPort(1);
    status
        .addDomainsBuilder()
        .setName("old.test")
        .setState(DomainStatus.State.SERVING)
        .setExpiresAt(TIME)
        .setError("late")
        .addBackendsBuilder()
        .setPath("/b")
        .setService("b")
        .setPort(2)
        .setStopped(true)
        .addAllow("10.0.0.0/8")
        .setPassword(true)
        .addForwardAuth("sso")
        .setRedirect("new.test")
        .setRedirectPending(true);
    status.addClosedRoutesBuilder().setAddress("c.test").setService("c").setRelease("go");

    assertEquals(
        List.of(
            "new.test a:1 Pending - -",
            "old.test/b b:2 Stopped 1970-01-01T00:01:00Z - late allow 10.0.0.0/8; basic-auth;"
                + " forward-auth sso; redirect new.test (waits for its certificate)",
            "c.test answers 404, because service c protected it. To release it, run 'go'."),
        ProxyFormatter.table(ProxyJsonMappings.STATUS.write(status.build()))
            .lines()
            .skip(1)
            .map(line -> line.strip().replaceAll(" +", " "))
            .toList());
  }

  private static String template(String fields) {
    return fields.replaceAll("\\w+", "{{.$0}}");
  }
}
