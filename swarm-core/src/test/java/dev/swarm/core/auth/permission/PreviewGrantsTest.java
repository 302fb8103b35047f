package dev.swarm.core.auth.permission;

import static dev.swarm.core.auth.permission.DeployerFixture.deniedCheck;
import static dev.swarm.core.auth.permission.DeployerFixture.mount;
import static dev.swarm.core.auth.permission.DeployerFixture.service;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.Grant;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.user.UserControl;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.csi.ClusterVolumeControl;
import dev.swarm.core.control.service.ProjectControl;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ClusterVolumeState;
import dev.swarm.v1.ProjectVolume;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.UpdateProjectRequest;
import dev.swarm.v1.UpdateUserRequest;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The grants with which CI creates and deletes previews, beside production. */
final class PreviewGrantsTest {
  private final DeployerFixture swarm = new DeployerFixture();

  private Permissions ci(List<String> stacks, String deletable) {
    return swarm.user("ci", Map.of(Grant.STACK, stacks, Grant.DELETE_VOLUMES, List.of(deletable)));
  }

  private void delete(Permissions user, String volume) throws RejectedException {
    RemoveVolumeRequest.Builder request = RemoveVolumeRequest.newBuilder().setForce(true);
    request.getVolumeBuilder().setName(volume);
    var _ = user.admit(Role.DEPLOYER, request.build(), swarm.api.snapshot);
  }

  private void run(String stack, String name, String volume) {
    swarm.api.accept(
        DeployerFixture.create(
            service(
                stack, name, spec -> mount(spec, Mount.Type.VOLUME, volume).setReadonly(true))));
  }

  private void route(String domain) throws RejectedException {
    Principal user =
        new Principal(
            "ci",
            Role.DEPLOYER,
            Map.of(
                Grant.STACK, List.of("pr-*"),
                Grant.SETTING, List.of("domains=*.preview.example.com")));
    ServiceSpec spec =
        service(
            "pr-1",
            "pr-1_web",
            web -> web.getAnnotationsBuilder().putLabels(DomainRoute.LABEL, domain));
    new ServiceRules(new Scope(user, swarm.api.snapshot)).requirePut(Optional.empty(), spec);
  }

  @ParameterizedTest
  @ValueSource(strings = {"pr-1", "PR-1", "api.pr-1", "*", "*.pr-1"})
  void wildcardGrantCoversTheNamesBelowItsDomain(String labels) {
    assertDoesNotThrow(() -> route(labels + ".preview.example.com:8000"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "preview.example.com",
        "mypreview.example.com",
        "*.example.com",
        "a.preview.example.com.example.org"
      })
  void wildcardGrantCoversNoOtherName(String domain) {
    deniedCheck("domains=" + domain, () -> route(domain));
  }

  @ParameterizedTest
  @ValueSource(strings = {"pr-*.example.com", "*", "Shop.example.com", "shop.example.com:80"})
  void domainGrantThatNoRouteCanMatchIsRejected(String domain) {
    var _ = ci(List.of("pr-*"), "pr-*");
    var update = UpdateUserRequest.newBuilder().setName("ci").addAddSettings("domains=" + domain);

    String message = swarm.api.reject(UserControl.update(update.build())).message();

    assertTrue(message.contains("*.example.com for the names below"), message);
  }

  @Test
  void olderSwarmStoresNeitherTheGrantNorAProjectsVolumes() {
    var _ = swarm.team("shop");
    Cluster cluster = swarm.api.snapshot.cluster().orElseThrow();
    swarm.api.apply(
        new Change.PutCluster(
            new Cluster(
                cluster.id(),
                cluster.meta(),
                cluster.object().toBuilder().setFeatureLevel(FeatureLevel.MINIMUM).build())));
    var grant = UpdateUserRequest.newBuilder().setName("teamshop").addAddDeleteVolumes("shop");
    UpdateProjectRequest.Builder record = UpdateProjectRequest.newBuilder().setStack("shop");
    record
        .getVolumesBuilder()
        .addEntriesBuilder()
        .setName("a")
        .setKind(ProjectVolume.Kind.DECLARED);

    String message = swarm.api.reject(UserControl.update(grant.build())).message();
    swarm.api.accept(ProjectControl.update(record.build()));

    assertEquals(ClusterFeature.VOLUME_DELETION.refusal(), message);
    assertTrue(swarm.api.snapshot.table(StoredKinds.PROJECTS).isEmpty());
  }

  @Test
  void onlyVolumesOfStacksThatMatchBothGrantsMayBeDeleted() {
    Permissions ci = ci(List.of("shop", "pr-*"), "pr*");

    assertDoesNotThrow(() -> delete(ci, "pr-1_data"));
    deniedCheck("--delete-volumes-add shop", () -> delete(ci, "shop_data"));
    deniedCheck("the name must begin with", () -> delete(ci, "prod_data"));
    deniedCheck("the name must begin with", () -> delete(ci, "pr-1"));
    deniedCheck("--delete-volumes-add blog", () -> delete(swarm.team("blog"), "blog_data"));
  }

  @Test
  void patternDoesNotReachAcrossTheEndOfAStacksName() {
    Permissions ci = ci(List.of("shop*"), "shop_pr*");
    run("shop_pr-1", "shop_pr-1_db", "shop_pr-1_data");

    assertDoesNotThrow(() -> delete(ci, "shop_pr-1_old"));
    deniedCheck("volumes of stack shop;", () -> delete(ci, "shop_products_db"));
  }

  @Test
  void volumeOfALongerStackIsNotTheShorterStacks() {
    Permissions ci = ci(List.of("demo*"), "demo");
    run("demo_live", "demo_live_db", "demo_live_data");

    assertDoesNotThrow(() -> delete(ci, "demo_data"));
    deniedCheck("volumes of stack demo_live", () -> delete(ci, "demo_live_unmounted"));
  }

  @Test
  void volumeThatAnotherStackMountsIsProtected() {
    Permissions ci = ci(List.of("shop", "pr-*"), "pr-*");
    run("shop", "shop_db", "pr-1_data-{{.Task.Slot}}");

    deniedCheck("service shop_db mounts it", () -> delete(ci, "pr-1_data-2"));
  }

  @Test
  void clusterVolumeIsDeletedOnlyWithItsStacksGrantAndNeverForgotten() {
    Permissions ci = ci(List.of("shop", "pr-*"), "pr-*");
    var preview = clusterVolume("pr-1");
    var production = clusterVolume("shop");

    assertEquals(
        Rejection.Kind.PERMISSION_DENIED,
        swarm.api.reject(ci.guard(ClusterVolumeControl.remove(production))).kind());
    deniedCheck(
        "forget a cluster volume",
        () ->
            ci.admit(
                Role.DEPLOYER, preview.toBuilder().setForce(true).build(), swarm.api.snapshot));
    swarm.api.accept(ci.guard(ClusterVolumeControl.remove(preview)));
    assertTrue(
        ClusterVolumes.named(swarm.api.snapshot, "pr-1_data")
            .orElseThrow()
            .state()
            .getPendingDelete());
  }

  private docker.swarmkit.v1.RemoveVolumeRequest clusterVolume(String stack) {
    ClusterVolumeState.Builder volume = ClusterVolumeState.newBuilder().setId(stack);
    volume.getSpecBuilder().setAnnotations(DeployerFixture.named(stack + "_data", stack));
    swarm.api.apply(ClusterVolumes.put(volume));
    return docker.swarmkit.v1.RemoveVolumeRequest.newBuilder().setVolumeId(stack).build();
  }
}
