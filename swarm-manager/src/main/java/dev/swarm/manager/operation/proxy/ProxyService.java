package dev.swarm.manager.operation.proxy;

import dev.swarm.core.api.Clock;
import dev.swarm.core.operation.proxy.ProxyControl;
import dev.swarm.core.operation.proxy.ProxyReport;
import dev.swarm.core.store.plan.Requests;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.v1.DisableProxyRequest;
import dev.swarm.v1.GetProxyRequest;
import dev.swarm.v1.MaintenancePageRequest;
import dev.swarm.v1.ProxyGrpc;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.ProxyStatus;
import dev.swarm.v1.UpdateDomainRequest;
import dev.swarm.v1.UpdateProxyRequest;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;

/** The leader's gRPC service for the HTTPS proxy. */
public final class ProxyService extends ProxyGrpc.ProxyImplBase {
  private final Requests requests;
  private final ProxyHost host;
  private final Clock clock;

  public ProxyService(Requests requests, ProxyHost host, Clock clock) {
    this.requests = requests;
    this.host = host;
    this.clock = clock;
  }

  @Override
  public void getProxy(GetProxyRequest request, StreamObserver<ProxyStatus> observer) {
    Replies.answer(
        requests.read().thenApply(state -> ProxyReport.status(state, clock.now())), observer);
  }

  @Override
  public void enableProxy(ProxySettings request, StreamObserver<ProxyStatus> observer) {
    try {
      Replies.submit(requests, ProxyControl.enable(request, host.newAccount()), observer);
    } catch (IOException e) {
      observer.onError(
          Status.FAILED_PRECONDITION.withDescription(e.getMessage()).asRuntimeException());
    }
  }

  @Override
  public void updateProxy(UpdateProxyRequest request, StreamObserver<ProxyStatus> observer) {
    Replies.submit(requests, ProxyControl.configure(request), observer);
  }

  @Override
  public void disableProxy(DisableProxyRequest request, StreamObserver<ProxyStatus> observer) {
    Replies.submit(requests, ProxyControl.disable(), observer);
  }

  @Override
  public void updateDomain(UpdateDomainRequest request, StreamObserver<ProxyStatus> observer) {
    Replies.submit(requests, ProxyControl.update(request), observer);
  }

  @Override
  public void updateMaintenancePage(
      MaintenancePageRequest request, StreamObserver<ProxyStatus> observer) {
    Replies.submit(requests, ProxyControl.updateMaintenancePage(request), observer);
  }
}
