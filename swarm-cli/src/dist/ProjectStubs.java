import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.TrustManagerFactory;

/** Provides a project, {@code docker}, {@code ssh} and a TLS port for the client's training. */
final class ProjectStubs {
  private static final String PROJECT =
      """
      name: shop
      x-common: &common {init: true, restart: unless-stopped}
      services:
        web:
          <<: *common
          build: .
          ports: ["80:80"]
          environment: {A: "${B:-b}"}
          volumes: ["./Dockerfile:/config:ro"]
          healthcheck: {test: "true", interval: 1s}
          depends_on: [db]
        worker: {build: ., command: run jobs}
        db: {image: db, volumes: ["data:/data"]}
      volumes: {data: {}}
      """;
  private static final String DOCKER =
      """
      #!/bin/sh
      image='{"Id":"1","Os":"linux","Architecture":"amd64","Config":{"Cmd":["a"]},"RootFS":{"Layers":["1"]}}'
      case $1$2$5 in
        build--help) echo --load ;;
        build*) case $3 in --iidfile=*) echo 1 >"${3#*=}" ;; esac ;;
        imagesave) tar -cf - manifest.json Dockerfile ;;
        imageinspect) echo "[$image]" ;;
        *) echo "[$image,$image]" ;;
      esac
      """;
  private static final String SSH =
      """
      #!/bin/sh
      [ "$1" = -G ] && echo 'host manager' && echo 'controlmaster false' && exit
      for command; do :; done
      eval "$command"
      """;
  private static final String PASSWORD = "training";

  private ProjectStubs() {}

  /** Sets up the client's process, and returns a TLS address of the stub daemon. */
  static String prepare(Path home, Path folder, Path daemon, ProcessBuilder client)
      throws Exception {
    Files.writeString(folder.resolve("compose.yaml"), PROJECT);
    Files.writeString(folder.resolve("Dockerfile"), "FROM scratch");
    Files.writeString(folder.resolve(".env"), "B=c");
    Files.writeString(
        folder.resolve("manifest.json"),
        "[{\"Config\":\"Dockerfile\",\"Layers\":[\"Dockerfile\"]}]");
    script(folder.resolve("docker"), DOCKER);
    script(folder.resolve("ssh"), SSH);
    client.directory(folder.toFile()).environment().clear();
    client.environment().put("PATH", folder + ":" + home + "/bin:" + System.getenv("PATH"));
    var server =
        (SSLServerSocket)
            tls(folder)
                .getServerSocketFactory()
                .createServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
    server.setNeedClientAuth(true);
    Thread.ofVirtual().start(() -> forward(server, daemon));
    return "tcp://127.0.0.1:" + server.getLocalPort();
  }

  private static void script(Path file, String text) throws IOException {
    Files.setPosixFilePermissions(
        Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
  }

  /** Both sides use one self-signed certificate. */
  private static SSLContext tls(Path folder) throws Exception {
    List<String> keytool =
        new ArrayList<>(
            List.of(System.getProperty("java.home") + "/bin/keytool", "-storepass", PASSWORD));
    keytool.addAll(
        List.of(
            "-genkeypair -keystore keys -keyalg EC -groupname secp256r1 -dname CN=stub -ext san=ip:127.0.0.1"
                .split(" ")));
    new ProcessBuilder(keytool).directory(folder.toFile()).start().waitFor();
    KeyStore store = KeyStore.getInstance(folder.resolve("keys").toFile(), PASSWORD.toCharArray());
    pem(folder.resolve("cert.pem"), "CERTIFICATE", store.getCertificate("mykey").getEncoded());
    pem(
        folder.resolve("key.pem"),
        "PRIVATE KEY",
        store.getKey("mykey", PASSWORD.toCharArray()).getEncoded());
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, PASSWORD.toCharArray());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  private static void pem(Path file, String type, byte[] content) throws IOException {
    Files.writeString(
        file,
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
            .formatted(type, Base64.getMimeEncoder().encodeToString(content)));
  }

  private static void forward(ServerSocket server, Path daemon) {
    try (server) {
      while (true) {
        Socket client = server.accept();
        SocketChannel stub = SocketChannel.open(UnixDomainSocketAddress.of(daemon));
        copy(client.getInputStream(), Channels.newOutputStream(stub));
        copy(Channels.newInputStream(stub), client.getOutputStream());
      }
    } catch (IOException e) {
      System.err.println("training: " + e);
    }
  }

  private static void copy(InputStream from, OutputStream to) {
    Thread.ofVirtual()
        .start(() -> {
          try (to) {
            from.transferTo(to);
          } catch (IOException e) {
            // The command has ended.
          }
        });
  }
}
