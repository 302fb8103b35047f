package dev.swarm.host.image;

import com.google.protobuf.ByteString;
import java.io.Closeable;
import java.io.IOException;

/** An image's config and layers on the client's disk. Closing it deletes temporary files. */
interface ExportedImage extends Closeable {
  /** Exports an image when it is needed. */
  interface Export {
    ExportedImage run() throws IOException;
  }

  /** Called once, before {@link #layer}. */
  ByteString config() throws IOException;

  /** Returns a layer by its position in the config. It may be compressed with gzip. */
  FilePart layer(int position) throws IOException;
}
