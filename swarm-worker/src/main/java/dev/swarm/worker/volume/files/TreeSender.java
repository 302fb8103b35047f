package dev.swarm.worker.volume.files;

import java.io.*;
import java.nio.file.Path;
 public final class TreeSender implements AutoCloseable { public static TreeSender open(Path volume, Path scratchDirectory) throws IOException { throw new UnsupportedOperationException(); }
public void sendPass(OutputStream out, boolean last) throws IOException { throw new UnsupportedOperationException(); }
@Override public void close() {} }
