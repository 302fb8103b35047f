package dev.swarm.compose.build;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.file.ComposeProject;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.v1.ImageLookup;
import dev.swarm.v1.StackService;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Handles the images that a node cannot pull, because only the user's login may. */
public final class PrivateImages {
  private final ComposeProject project;
  private final StackNamespace stack;
  private final ProjectCluster cluster;
  private final Set<String> allowedRegistries = new HashSet<>();

  public PrivateImages(ComposeProject project, StackNamespace stack, ProjectCluster cluster) {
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
  public void addLogin(StackService.Builder service, String failure) throws IOException {
    Optional<Login> login = find(service);
    if (login.isEmpty()) {
      throw error(
          service,
          failure
              + (service.getRegistryAuth().isEmpty()
                  ? ". If the image is private, run 'docker login', and pass --with-registry-auth"
                  : "")
              + ". To push the image from this machine, set \"pull_policy: never\"");
    }
    if (!store(login.get(), service)) {
      throw error(service, login.get().advice());
    }
  }

  /** Like {@link #addLogin}, for an image that a node still has, and so only warns. */
  public void offerLogin(StackService.Builder service) throws IOException {
    Optional<Login> login = find(service);
    if (login.isPresent() && !store(login.get(), service)) {
      cluster.warn(
          "%s: %s"
              .formatted(
                  stack.descope(service.getSpec().getAnnotations().getName()),
                  login.get().advice()));
    }
  }

  /** The user's credentials, with which the registry has answered. */
  private record Login(String image, String credentials, ImageLookup found) {
    String registry() {
      return ImageReference.parse(image).familiar().registry();
    }

    String advice() {
      return "the swarm cannot pull %s without your login for %s; to store that login and send it to the service's nodes, pass --with-registry-auth"
          .formatted(image, registry());
    }
  }

  private Optional<Login> find(StackService.Builder service) {
    String image = ImageReference.normalized(service.getSpec().getTask().getContainer().getImage());
    ImageLookups user = cluster.userLogin().orElse(null);
    if (user == null || !service.getRegistryAuth().isEmpty() || PushedReference.isPushed(image)) {
      return Optional.empty();
    }
    return Optional.of(user.credentials().apply(image))
        .filter(credentials -> !credentials.isEmpty())
        .map(credentials -> new Login(image, credentials, user.lookUp().apply(image)))
        .filter(login -> !login.found().getDigest().isEmpty());
  }

  /** Returns false unless the user agrees. */
  private boolean store(Login login, StackService.Builder service) throws IOException {
    String question =
        "The swarm cannot pull %s, but your login for %s can. Store that login with the service, in place of any earlier one, and send it to the service's nodes?"
            .formatted(login.image(), login.registry());
    if (!allowedRegistries.contains(login.registry()) && !cluster.ask(question).orElse(false)) {
      return false;
    }
    allowedRegistries.add(login.registry());
    service.setRegistryAuth(login.credentials());
    if (service.hasImageLookup() && service.getImageLookup().getDigest().isEmpty()) {
      service.setImageLookup(login.found());
    }
    return true;
  }

  private ComposeError error(StackService.Builder service, String message) {
    return project
        .services()
        .child(stack.descope(service.getSpec().getAnnotations().getName()))
        .at("image")
        .error(message);
  }
}
