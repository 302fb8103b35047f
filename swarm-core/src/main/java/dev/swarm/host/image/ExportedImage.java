package dev.swarm.host.image;

import com.google.protobuf.ByteString;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;

/** An image's config and layers. Closing it deletes temporary files. */
interface ExportedImage extends Closeable {
  /** Exports an image when it is needed. */
  interface Export {
    ExportedImage run() throws IOException;
  }

  /** Called once, before {@link #send}. */
  ByteString config() throws IOException;

  /** Reads a layer, which may be compressed with gzip. It must not read beyond {@code size}. */
  interface Receiver {
    void receive(InputStream content, long size) throws IOException;
  }

  /** Passes a layer, by its position in the config, to the receiver on this thread. */
  void send(int position, Receiver receiver) throws IOException;
}
