package dev.swarm.manager;

import static dev.swarm.core.auth.Role.ADMIN;
import static dev.swarm.core.auth.Role.DEPLOYER;
import static dev.swarm.core.auth.Role.VIEWER;
import static dev.swarm.core.model.wire.Bounds.OF_NODES;
import static dev.swarm.core.model.wire.Bounds.OF_PEOPLE;
import static dev.swarm.manager.rpc.tls.Access.MANAGER;
import static dev.swarm.manager.rpc.tls.Access.NODE;

import dev.swarm.core.api.Clock;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.control.cluster.ClusterSecrets;
import dev.swarm.core.store.Snapshot;
import dev.swarm.manager.ca.InvitationsService;
import dev.swarm.manager.dispatcher.Dispatcher;
import dev.swarm.manager.loop.ControlLoop;
import dev.swarm.manager.loop.FeatureContext;
import dev.swarm.manager.metrics.Measured;
import dev.swarm.manager.operation.backup.BackupFeature;
import dev.swarm.manager.operation.exec.ExecBroker;
import dev.swarm.manager.operation.exec.ExecService;
import dev.swarm.manager.operation.exec.StopTimeouts;
import dev.swarm.manager.operation.image.ImageFeature;
import dev.swarm.manager.operation.image.ImageVolumeFinder;
import dev.swarm.manager.operation.image.ImagesService;
import dev.swarm.manager.operation.image.OutdatedImages;
import dev.swarm.manager.operation.image.PushedImagesService;
import dev.swarm.manager.operation.logs.LogBroker;
import dev.swarm.manager.operation.logs.LogsService;
import dev.swarm.manager.operation.proxy.ProxyFeature;
import dev.swarm.manager.operation.volume.HostPathAgents;
import dev.swarm.manager.operation.volume.VolumeFeature;
import dev.swarm.manager.raft.members.LogVoters;
import dev.swarm.manager.report.alert.AlertFeature;
import dev.swarm.manager.report.health.Checkup;
import dev.swarm.manager.report.health.StateCache;
import dev.swarm.manager.report.maintenance.LeaderMaintenanceFacts;
import dev.swarm.manager.report.maintenance.MaintenanceService;
import dev.swarm.manager.report.stats.StatsService;
import dev.swarm.manager.rpc.access.SocketReadsService;
import dev.swarm.manager.rpc.access.UsersService;
import dev.swarm.manager.rpc.api.ApplicationsService;
import dev.swarm.manager.rpc.api.ConfirmationsService;
import dev.swarm.manager.rpc.api.ConfirmedCalls;
import dev.swarm.manager.rpc.api.ControlService;
import dev.swarm.manager.rpc.api.ControlSettings;
import dev.swarm.manager.rpc.api.DeploysService;
import dev.swarm.manager.rpc.api.DrainService;
import dev.swarm.manager.rpc.api.EventsService;
import dev.swarm.manager.rpc.api.JobsService;
import dev.swarm.manager.rpc.api.PreviewsService;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.api.RevisionsService;
import dev.swarm.manager.rpc.api.StatesService;
import dev.swarm.manager.rpc.api.TaskMovesService;
import dev.swarm.manager.rpc.api.UpdatesService;
import dev.swarm.manager.rpc.api.WatchService;
import dev.swarm.manager.rpc.api.WhatIfService;
import dev.swarm.v1.AlertsGrpc;
import dev.swarm.v1.ApplicationsGrpc;
import dev.swarm.v1.BackupsGrpc;
import dev.swarm.v1.ConfirmationsGrpc;
import dev.swarm.v1.DeploysGrpc;
import dev.swarm.v1.DrainsGrpc;
import dev.swarm.v1.EventsGrpc;
import dev.swarm.v1.ExecGrpc;
import dev.swarm.v1.ImagesGrpc;
import dev.swarm.v1.InvitationsGrpc;
import dev.swarm.v1.JobsGrpc;
import dev.swarm.v1.MaintenanceGrpc;
import dev.swarm.v1.PreviewsGrpc;
import dev.swarm.v1.ProxyGrpc;
import dev.swarm.v1.PushedImagesGrpc;
import dev.swarm.v1.RecoveryGrpc;
import dev.swarm.v1.RevisionsGrpc;
import dev.swarm.v1.SocketReadsGrpc;
import dev.swarm.v1.StatesGrpc;
import dev.swarm.v1.StatsGrpc;
import dev.swarm.v1.TaskMovesGrpc;
import dev.swarm.v1.UpdatesGrpc;
import dev.swarm.v1.UsersGrpc;
import dev.swarm.v1.VolumesGrpc;
import dev.swarm.v1.WhatIfGrpc;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.LogsGrpc;
import docker.swarmkit.v1.WatchGrpc;
import io.grpc.ServerServiceDefinition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Registers the gRPC services for API clients, each with the roles that may call its methods. */
record ApiServices(
    FeatureContext context,
    ControlSettings settings,
    Dispatcher dispatcher,
    ManagerRaftLog log,
    LogVoters voters,
    Measured measured,
    WatchService watch,
    LogBroker broker,
    ExecBroker execs,
    VolumeFeature volumes,
    BackupFeature backups,
    ProxyFeature proxy,
    Function<Predicate<Snapshot>, CompletionStage<Snapshot>> when,
    ImageFeature images,
    Checkup checkup,
    AlertFeature alerts,
    ClusterSecrets secrets,
    ExecutorService portCalls) {
  List<GrpcService> all() {
    ControlLoop control = context.control();
    Clock clock = context.clock();
    IdSource ids = context.ids();
    ExecutorService blocking = context.blocking();
    WhatIfService whatIf = new WhatIfService(control::backlog, voters::status, clock, portCalls);
    PreviewsService previews = new PreviewsService(whatIf, settings.voters(), clock, ids);
    StateCache states = new StateCache(checkup::states, clock);
    List<GrpcService> services = new ArrayList<>();
    Collections.addAll(
        services,
        GrpcService.of(
                ControlGrpc.SERVICE_NAME,
                () ->
                    measured.reads(
                        new ControlService(
                            measured.requests(control),
                            settings,
                            when,
                            context.plugins(),
                            HostPathAgents.of(dispatcher.requests())::ask)),
                MANAGER,
                OF_PEOPLE)
            .allow(
                VIEWER,
                "GetNode",
                "ListNodes",
                "GetTask",
                "ListTasks",
                "GetService",
                "ListServices")
            .allow(VIEWER, "ListServiceStatuses", "GetNetwork", "ListNetworks", "GetCluster")
            .allow(VIEWER, "ListClusters", "GetSecret", "ListSecrets", "GetConfig", "ListConfigs")
            .allowAudited(DEPLOYER, "CreateService", "UpdateService", "RemoveService")
            .allowAudited(DEPLOYER, "CreateNetwork", "RemoveNetwork")
            .allowAudited(DEPLOYER, "CreateSecret", "UpdateSecret", "RemoveSecret")
            .allowAudited(DEPLOYER, "CreateConfig", "UpdateConfig", "RemoveConfig")
            .allow(VIEWER, "GetVolume", "ListVolumes")
            .allowAudited(ADMIN, "CreateVolume", "UpdateVolume")
            .allowAudited(DEPLOYER, "RemoveVolume")
            .allowAudited(ADMIN, "UpdateNode", "RemoveNode", "RemoveTask", "UpdateCluster"),
        GrpcService.of(WatchGrpc.SERVICE_NAME, () -> watch, MANAGER, OF_PEOPLE)
            .allow(VIEWER, "Watch"),
        GrpcService.of(
                LogsGrpc.SERVICE_NAME,
                () -> new LogsService(broker, Replies::status),
                MANAGER,
                OF_PEOPLE)
            .allow(DEPLOYER, "SubscribeLogs"),
        GrpcService.of(
                ExecGrpc.SERVICE_NAME,
                () -> new ExecService(execs, new StopTimeouts(control, dispatcher.requests())),
                MANAGER,
                OF_NODES)
            .except("Attach", NODE)
            // The broker audits each session.
            .allow(DEPLOYER, "Run")
            .allowAudited(DEPLOYER, "SetStopTimeout"),
        GrpcService.of(VolumesGrpc.SERVICE_NAME, () -> volumes.newService(), MANAGER, OF_NODES)
            .except("AttachVolume", NODE)
            .allow(VIEWER, "ListVolumes", "GetVolumeMove")
            .allowAudited(ADMIN, "ResolveVolume", "MoveVolume", "CancelVolumeMove")
            .allowAudited(DEPLOYER, "ExportVolume", "SyncVolume", "RemoveVolume")
            .allowAudited(ADMIN, "ImportVolume", "HandOverVolume"),
        GrpcService.of(
                StatsGrpc.SERVICE_NAME,
                () ->
                    new StatsService(
                        control, dispatcher.requests(), dispatcher.heard()::hosts, clock, blocking),
                MANAGER,
                OF_PEOPLE)
            .allow(VIEWER, "GetStats"),
        GrpcService.of(
                ImagesGrpc.SERVICE_NAME,
                () -> new ImagesService(dispatcher.requests(), control::snapshot, images.onNodes()),
                MANAGER,
                OF_PEOPLE)
            .allow(VIEWER, "ListImages")
            .allow(DEPLOYER, "ResolveImage")
            .allowAudited(ADMIN, "PruneImages"),
        GrpcService.of(
                PushedImagesGrpc.SERVICE_NAME,
                () -> new PushedImagesService(images.storage(), control),
                MANAGER,
                OF_NODES)
            .except("GetBlob", NODE)
            .allow(VIEWER, "ListPushedImages")
            .allow(DEPLOYER, "WriteLayer")
            .allow(ADMIN, "ExportBlob")
            .allowAudited(DEPLOYER, "BeginPush", "FinishPush", "RemovePushedImage"),
        GrpcService.of(
                MaintenanceGrpc.SERVICE_NAME,
                () ->
                    new MaintenanceService(
                        control,
                        () ->
                            new LeaderMaintenanceFacts(
                                log.log(), log::dial, checkup, dispatcher.heard()),
                        clock,
                        ids,
                        portCalls),
                MANAGER,
                OF_PEOPLE)
            .allow(VIEWER, "GetMaintenance")
            // A client polls AdvanceMaintenance throughout a run.
            .allow(ADMIN, "AdvanceMaintenance")
            .allowAudited(ADMIN, "StartMaintenance", "ResumeMaintenance", "AbortMaintenance"),
        GrpcService.of(RecoveryGrpc.SERVICE_NAME, () -> backups.recovery(), MANAGER, OF_NODES)
            .allow(ADMIN, "ReadIndex", "RecordBackup", "DescribeRestore")
            .allowAudited(ADMIN, "FinishRestore", "ReadmitNode"),
        GrpcService.of(
                StatesGrpc.SERVICE_NAME,
                () -> new StatesService(control, states::of, checkup::refreshProbes, blocking),
                MANAGER,
                OF_PEOPLE)
            .allow(VIEWER, "GetStates"),
        GrpcService.of(AlertsGrpc.SERVICE_NAME, () -> alerts.newService(), MANAGER, OF_NODES)
            .allow(VIEWER, "ListProblems")
            .allow(ADMIN, "ListReceivers")
            .allowAudited(
                ADMIN, "AddReceiver", "RemoveReceiver", "TestReceiver", "SilenceReceivers"),
        GrpcService.of(
                EventsGrpc.SERVICE_NAME,
                () -> new EventsService(control, clock, blocking),
                MANAGER,
                OF_NODES)
            .allow(VIEWER, "ListEvents"),
        GrpcService.of(BackupsGrpc.SERVICE_NAME, () -> backups.newService(), MANAGER, OF_PEOPLE)
            .allow(VIEWER, "GetBackups", "GetBackupOperation")
            .allowAudited(
                ADMIN,
                "EnableBackups",
                "DisableBackups",
                "RunBackup",
                "RestoreVolume",
                "ContinueRestore"),
        GrpcService.of(ProxyGrpc.SERVICE_NAME, () -> proxy.newService(), MANAGER, OF_PEOPLE)
            .allow(VIEWER, "GetProxy")
            .allowAudited(DEPLOYER, "UpdateMaintenancePage")
            .allowAudited(ADMIN, "EnableProxy", "UpdateProxy", "DisableProxy", "UpdateDomain"),
        GrpcService.of(
                InvitationsGrpc.SERVICE_NAME,
                () -> new InvitationsService(control, secrets, clock),
                MANAGER,
                OF_NODES)
            .allow(ADMIN, "ListInvitations")
            .allowAudited(ADMIN, "CreateInvitation", "RemoveInvitation"),
        GrpcService.of(
                RevisionsGrpc.SERVICE_NAME,
                () -> new RevisionsService(control, blocking, context.plugins()),
                MANAGER,
                OF_PEOPLE)
            .allow(VIEWER, "ListRevisions")
            .allowAudited(DEPLOYER, "ApplyData", "RotateData", "RollBackStack")
            .allowAudited(DEPLOYER, "RecordRevision", "FinishRevision", "RemoveRevisions"),
        GrpcService.of(WhatIfGrpc.SERVICE_NAME, () -> whatIf, MANAGER, OF_PEOPLE)
            .allow(VIEWER, "Predict"),
        GrpcService.of(PreviewsGrpc.SERVICE_NAME, () -> previews, MANAGER, OF_PEOPLE)
            .allow(DEPLOYER, "GetPreview"),
        GrpcService.of(
                ConfirmationsGrpc.SERVICE_NAME,
                () ->
                    new ConfirmationsService(
                        control, HostPathAgents.of(dispatcher.requests())::ask),
                MANAGER,
                OF_PEOPLE)
            .allow(DEPLOYER, "GetReceipt")
            .allowAudited(DEPLOYER, "WithdrawConfirmation", "ChangeStack"),
        GrpcService.of(
                DeploysGrpc.SERVICE_NAME,
                () ->
                    new DeploysService(
                        control,
                        whatIf,
                        new OutdatedImages(dispatcher.requests(), blocking)::warnings,
                        new ImageVolumeFinder(dispatcher.requests(), images.storage(), blocking)
                            ::addTo,
                        HostPathAgents.of(dispatcher.requests())::ask,
                        context.plugins(),
                        states::of,
                        clock,
                        ids,
                        blocking),
                MANAGER,
                OF_PEOPLE)
            .allow(VIEWER, "GetDeploy", "GetServiceProgress", "ListStacks")
            // A plan shows whether a value equals a secret's, so guessing must leave a trace.
            .allowAudited(DEPLOYER, "Deploy", "PlanDeploy", "CancelDeploy", "UpdateProject"),
        GrpcService.of(
                DrainsGrpc.SERVICE_NAME,
                () ->
                    new DrainService(
                        control, whatIf, volumes.moves()::withProgress, clock, portCalls),
                MANAGER,
                OF_PEOPLE)
            .allow(VIEWER, "GetDrainStatus")
            .allowAudited(ADMIN, "DrainNode"),
        GrpcService.of(
                UpdatesGrpc.SERVICE_NAME, () -> new UpdatesService(control), MANAGER, OF_NODES)
            .allowAudited(
                DEPLOYER, "PromoteService", "PromoteStack", "PauseUpdate", "ResumeUpdate"),
        // The leader applies a stored declaration without checking a user's permissions.
        GrpcService.of(
                ApplicationsGrpc.SERVICE_NAME,
                () -> new ApplicationsService(control),
                MANAGER,
                OF_NODES)
            .allowAudited(ADMIN, "DeclareService"),
        GrpcService.of(
                JobsGrpc.SERVICE_NAME, () -> new JobsService(control, blocking), MANAGER, OF_NODES)
            .allow(VIEWER, "ListRuns")
            .allowAudited(DEPLOYER, "RunJob"),
        GrpcService.of(
                TaskMovesGrpc.SERVICE_NAME,
                () -> new TaskMovesService(control, clock, blocking),
                MANAGER,
                OF_NODES)
            .allow(VIEWER, "ListMoves")
            .allowAudited(DEPLOYER, "RestartService")
            .allowAudited(ADMIN, "Rebalance"));
    services.add(
        GrpcService.of(
                UsersGrpc.SERVICE_NAME,
                () ->
                    new UsersService(control, log.log()::peers, clock, context.random(), blocking),
                MANAGER,
                OF_NODES)
            .allow(VIEWER, "GetCaller")
            .allow(ADMIN, "GetUserAccess", "ListUsers")
            .allowAudited(
                ADMIN, "SetUserAccess", "CreateUser", "UpdateUser", "RenewUser", "RemoveUser"));
    ConfirmedCalls confirmed = new ConfirmedCalls(whatIf, previews);
    services.replaceAll(service -> service.intercept(confirmed));
    Map<String, Supplier<ServerServiceDefinition>> byName =
        services.stream().collect(Collectors.toMap(GrpcService::name, GrpcService::definition));
    SocketReadsService socketReads = new SocketReadsService(byName, control::snapshot, blocking);
    control.listen(socketReads);
    services.add(GrpcService.of(SocketReadsGrpc.SERVICE_NAME, () -> socketReads, NODE, OF_NODES));
    return services;
  }
}
