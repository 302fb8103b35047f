package dev.swarm.compose;

import dev.swarm.core.deploy.StackNamespace;
import dev.swarm.core.docker.ImageReference;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.StackService;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Handles the images that a node cannot pull, because only the user's login may. */
final class PrivateImages {
  private final ComposeProject project;
  private final StackNamespace stack;
  private final ProjectCluster cluster;
  private final Set<String> allowedRegistries = new HashSet<>();

  PrivateImages(ComposeProject project, StackNamespace stack, ProjectCluster cluster) {
    this.project = project;
    this.stack = stack;
    this.cluster = cluster;
  }

  /**
   * Gives a service the user's login, if the user allows that.
   *
   * @param failure why the node cannot pull the image
   * @throws ComposeError if the image stays unavailable
   */
  void addLogin(StackService.Builder service, String failure) throws IOException {
    String image = ImageReference.normalized(service.getSpec().getTask().getContainer().getImage());
    String registry = ImageReference.parse(image).familiar().registry();
    Optional<ImageLookups> login =
        cluster.userLogin().filter(unused -> service.getRegistryAuth().isEmpty());
    String credentials = login.map(user -> user.credentials().apply(image)).orElse("");
    ImageLookup found =
        credentials.isEmpty()
            ? ImageLookup.getDefaultInstance()
            : login.orElseThrow().lookUp().apply(image);
    if (found.getDigest().isEmpty()) {
      throw error(
          service,
          failure
              + (service.getRegistryAuth().isEmpty()
                  ? ". If the image is private, run 'docker login', and pass --with-registry-auth"
                  : "")
              + ". To push the image from this machine, set \"pull_policy: never\"");
    }
    String question =
        "The swarm cannot pull %s, but your login for %s can. Store that login with the service, in place of any earlier one, and send it to the service's nodes?"
            .formatted(image, registry);
    if (!allowedRegistries.contains(registry) && !cluster.ask(question).orElse(false)) {
      throw error(
          service,
          "the swarm cannot pull %s without your login for %s; to store that login and send it to the service's nodes, pass --with-registry-auth"
              .formatted(image, registry));
    }
    allowedRegistries.add(registry);
    service.setRegistryAuth(credentials);
    if (service.hasImageLookup() && service.getImageLookup().getDigest().isEmpty()) {
      service.setImageLookup(found);
    }
  }

  private ComposeError error(StackService.Builder service, String message) {
    return project
        .services()
        .child(stack.descope(service.getSpec().getAnnotations().getName()))
        .at("image")
        .error(message);
  }
}
