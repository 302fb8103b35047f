package dev.swarm.worker.volume.files;

import java.io.*;
import java.nio.file.Path;
 public final class TarArchive { private TarArchive() {} public static void write(Path volume, OutputStream out) throws IOException { throw new UnsupportedOperationException(); }
public static void extract(InputStream in, Path emptyDirectory) throws IOException { throw new UnsupportedOperationException(); } }
