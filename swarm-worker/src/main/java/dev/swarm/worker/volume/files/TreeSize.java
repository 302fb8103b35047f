package dev.swarm.worker.volume.files;

import java.io.*;
import java.nio.file.Path;
 public record TreeSize(long files, long bytes) { public static TreeSize of(Path volume) throws IOException { throw new UnsupportedOperationException(); } }
