package dev.swarm.worker.volume.files;

import java.io.*;
import java.nio.file.Path;
 public final class TreeReceiver implements AutoCloseable { public static TreeReceiver open(Path emptyDirectory, Path scratchDirectory) throws IOException { throw new UnsupportedOperationException(); }
public boolean receivePass(InputStream in) throws IOException { throw new UnsupportedOperationException(); }
@Override public void close() {} }
