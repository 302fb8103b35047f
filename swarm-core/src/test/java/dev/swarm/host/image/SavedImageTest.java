package dev.swarm.host.image;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.TarEncoder;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class SavedImageTest {
  @TempDir Path folder;

  /** The containerd store's output for an image of which two platforms were pulled. */
  private static final Map<String, String> FILES =
      Map.of(
          "manifest.json", "[{'Config':'blobs/x/config-arm','Layers':['blobs/x/layer-arm']}]",
          "index.json", "{'manifests':[{'digest':'x:index'}]}",
          "blobs/x/index",
              "{'manifests':[{'digest':'x:arm','platform':{'architecture':'arm64','variant':'v8'}},"
                  + "{'digest':'x:amd','platform':{'architecture':'amd64'}},"
                  + "{'digest':'x:absent','platform':{'architecture':'riscv64'}}]}",
          "blobs/x/arm", "{'config':{'digest':'x:config-arm'},'layers':[{'digest':'x:layer-arm'}]}",
          "blobs/x/amd", "{'config':{'digest':'x:config-amd'},'layers':[{'digest':'x:layer-amd'}]}",
          "blobs/x/config-arm", "arm",
          "blobs/x/config-amd", "amd",
          "blobs/x/layer-arm", "arm",
          "blobs/x/layer-amd", "amd");

  @ParameterizedTest
  @CsvSource({"linux/amd64, amd", "linux/arm64, arm", "linux/riscv64, arm", "'', arm"})
  void takesTheWantedPlatformIfTheArchiveHasIt(String platform, String expected)
      throws IOException {
    Path archive = folder.resolve("image.tar");
    try (OutputStream out = Files.newOutputStream(archive)) {
      TarEncoder tar = new TarEncoder(out, false);
      for (var file : FILES.entrySet()) {
        byte[] content = file.getValue().replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        tar.add(Entry.of(file.getKey(), Entry.Kind.FILE, content.length), content);
      }
      tar.finish();
    }
    try (ExportedImage image =
        ImageSource.archive(archive)
            .preferring(platform)
            .find(
                "web",
                "",
                text -> (Map<?, ?>) new Load(LoadSettings.builder().build()).loadFromString(text))
            .export()
            .run()) {
      assertEquals(expected, image.config().toStringUtf8());
      ByteString.Output layer = ByteString.newOutput();
      image.send(0, (content, size) -> content.transferTo(layer));
      assertEquals(expected, layer.toByteString().toStringUtf8());
    }
  }
}
