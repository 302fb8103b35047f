/**
 * A worker node. Swarm's other jars and gRPC's are automatic modules, which cannot require
 * anything, so this descriptor also requires the explicit modules that they need. The module is
 * open because swarm-manager uses its internal packages.
 */
open module swarm.worker {
  requires transitive com.google.protobuf;
  requires transitive swarm.core;
  requires transitive swarm.proto;
  requires transitive io.grpc;
  requires com.fasterxml.jackson.databind;
  requires com.google.gson;
  requires io.grpc.netty;
  requires io.grpc.stub;
  requires io.netty.buffer;
  requires io.netty.common;
  requires io.netty.handler;
  requires io.netty.transport;
  requires jdk.management;
  requires org.slf4j;

  // For swarm-core
  requires java.net.http;
  requires kotlin.stdlib;
  requires org.bouncycastle.pkix;
  requires org.bouncycastle.provider;
  requires org.pcollections;
  requires org.snakeyaml.engine;

  // For gRPC, Guava and Protobuf
  requires com.google.common;
  requires com.google.common.util.concurrent.internal;
  requires io.netty.codec.http2;
  requires io.netty.handler.proxy;
  requires io.netty.transport.unix.common;
  requires java.logging;
  requires jdk.unsupported;

  // For Docker Engine and overlay networks
  requires static org.eclipse.jetty.server;
  requires static org.eclipse.jetty.unixdomain.server;

  // The packages that contain @PublicApi types
  exports dev.swarm.worker;
  exports dev.swarm.worker.api;
  exports dev.swarm.worker.engine;
  exports dev.swarm.worker.node;
  exports dev.swarm.worker.runtime;
}
