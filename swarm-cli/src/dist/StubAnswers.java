import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The responses of the stub daemon and the stub engine with which the AOT caches are trained. */
final class StubAnswers {
  private static final Map<String, String> ANSWERS = answers();

  private StubAnswers() {}

  /** Returns the JSON for a path, or an empty string if the path is unknown. */
  static String to(String path) {
    return ANSWERS.getOrDefault(path, "").replace('\'', '"');
  }

  private static Map<String, String> answers() {
    String node =
        "{'ID':'n1','Version':{'Index':9},'CreatedAt':'2026-01-01T00:00:00.123Z','Spec':{'Labels':{'a':'b'},"
            + "'Role':'manager','Availability':'active'},'Description':{'Hostname':'h1','Platform':{'Architecture':'x86_64'},"
            + "'Resources':{'NanoCPUs':2000000000},'Engine':{'EngineVersion':'28.0'}},"
            + "'Status':{'State':'ready','Addr':'10.0.0.1'},'ManagerStatus':{'Leader':true,"
            + "'Reachability':'reachable','Addr':'10.0.0.1:2377'}}";
    String service =
        "{'ID':'s1','Version':{'Index':9},'Spec':{'Name':'web','TaskTemplate':{'ContainerSpec':"
            + "{'Image':'nginx:1@sha256:00'},'Placement':{},'ForceUpdate':0},'Mode':{'Replicated':{'Replicas':1}}},"
            + "'Endpoint':{'Ports':[{'Protocol':'tcp','TargetPort':80,'PublishedPort':80,'PublishMode':'ingress'}]},"
            + "'ServiceStatus':{'RunningTasks':1,'DesiredTasks':1},'UpdateStatus':{'State':'completed'}}";
    String task =
        "{'ID':'t1','CreatedAt':'2026-01-01T00:00:00.123456789Z','ServiceID':'s1','Slot':1,'NodeID':'n1',"
            + "'Spec':{'ContainerSpec':{'Image':'nginx:1'}},'DesiredState':'running','Status':"
            + "{'Timestamp':'2026-01-01T00:00:00.123456789Z','State':'running','PortStatus':{}}}";
    Map<String, String> answers = new TreeMap<>();
    answers.put(
        "/info",
        "{'Swarm':{'NodeID':'n1','ControlAvailable':true,'LocalNodeState':'active','Cluster':{'ID':'c1'},'RemoteManagers':[{}]},"
            + "'OSType':'linux','Plugins':{'Network':['bridge']}}");
    answers.put("/version", "{'Version':'1','ApiVersion':'1.44'}");
    answers.put(
        "/swarm",
        "{'ID':'c1','FeatureLevel':12,'Version':{'Index':1},'Spec':{},'JoinTokens':{'Worker':'w','Manager':'m'},"
            + "'TLSInfo':{'TrustRoot':'pem'}}");
    answers.put("/swarm/init", "'n1'");
    answers.put("/swarm/join", "{}");
    answers.put("/swarm/leave", "{}");
    answers.put("/nodes", "[" + node + "]");
    answers.put("/nodes/n1", node);
    answers.put("/nodes/n1/update", "{}");
    answers.put("/services", "[" + service + "]");
    answers.put("/services/create", "{'ID':'s1'}");
    answers.put("/services/s1", service);
    answers.put("/services/web", service);
    answers.put("/services/s1/update", "{}");
    String progress = "{'Name':'web','Progress':{'State':'done'},'Replicas':[{'State':'running'}]}";
    String deploy =
        "{'Deployment':{'Stack':'app','State':'succeeded','Done':[{'Kind':'service','Action':'created'}]},"
            + "'Progress':{'State':'done'},'Services':["
            + progress
            + "]}";
    answers.put("/services/s1/progress", progress);
    // One response serves both POST and GET.
    answers.put("/stacks/app/deploy", "{'Status':" + deploy + "," + deploy.substring(1));
    answers.put("/stacks/app/plan", "{'Services':[{'Name':'app_web','Action':'created'}]}");
    String spec =
        "{'Name':'shop_web','Labels':{'a':'b'},'TaskTemplate':{'ContainerSpec':{'Image':'%s'}}}";
    answers.put(
        "/stacks/shop/plan",
        "{'Services':[{'Name':'shop_web','Action':'updated','Before':%s,'After':%s,'ImageVolumes':{'State':'known'}}]}"
            .formatted(spec.formatted("a"), spec.formatted("b")));
    answers.put(
        "/stacks/shop/deploy",
        answers
            .get("/stacks/app/deploy")
            .replace(
                "'Progress':{'State':'done'}", "'Submitted':true,'Healthy':true,'StableIn':1"));
    answers.put(
        "/swarm/images/pushes",
        "{'ID':'p1','Layers':['sha256:0123456789ab','sha256:123456789abc'],'Missing':['sha256:0123456789ab']}");
    answers.put("/swarm/images/pushes/p1/layer", "{}");
    answers.put("/swarm/images/pushes/p1/finish", "{'Image':{'Reference':'pushed.swarm/web:1'}}");
    answers.put("/tasks", "[" + task + "," + task + "]");
    answers.put("/tasks/t1", task);
    // Engine routes: a node that cannot list its leftovers takes a minute to leave.
    answers.put("/containers/json", "[]");
    answers.put("/networks", "[]");
    addContainers(answers);
    addListings(answers);
    return answers;
  }

  /** The engine routes that start and remove a task. */
  private static void addContainers(Map<String, String> answers) {
    answers.put("/networks/create", "{'Id':'n1'}");
    answers.put("/images/create", "{'status':'Status: Image is up to date for web:1'}");
    answers.put("/images/web:1/json", "{'Id':'sha256:00','Config':{}}");
    answers.put("/containers/create", "{'Id':'c1'}");
    answers.put("/containers/c1", "{}");
    answers.put("/containers/c1/start", "{}");
    answers.put("/containers/c1/stop", "{}");
    answers.put(
        "/containers/c1/json",
        "{'Id':'c1','State':{'Status':'running','Running':true,'StartedAt':'2026-01-01T00:00:00Z'},"
            + "'HostConfig':{'LogConfig':{'Type':'json-file'}}}");
  }

  /** A listing without rows would leave the classes that format a row out of the cache. */
  private static void addListings(Map<String, String> answers) {
    String time = "'2026-01-01T00:00:00.123Z'";
    String object =
        "{'ID':'c1','Id':'c1','Name':'a','CreatedAt':%1$s,'Created':%1$s,'ExpiresAt':%1$s,'Labels':{'a':'b'},'Spec':{'Name':'a'}}"
            .formatted(time);
    String objects = "[" + object + "," + object + "]";
    for (String list : List.of("/secrets", "/swarm/join-tokens", "/swarm/users", "/swarm/alerts")) {
      answers.put(list, objects);
    }
    answers.put("/configs/c1", object);
    answers.put("/networks/c1", object);
    answers.put("/volumes", "{'Volumes':[{'Name':'a','ClusterVolume':{'PublishStatus':[{}]}}]}");
    answers.put("/swarm/volumes", "{'Volumes':[{'Name':'a','State':'current','Services':['a']}]}");
    answers.put("/swarm/images", "{'Images':[{'Names':['a:1'],'LastUsedAt':%s}]}".formatted(time));
    answers.put(
        "/services/web/runs",
        "{'NextAt':%1$s,'Runs':[{'StartedAt':%1$s,'EndedAt':%1$s}]}".formatted(time));
    answers.put(
        "/stacks/app/revisions",
        "[{'Revision':1,'CreatedAt':%s,'Services':[{'Name':'a','Image':'a:1'}]}]".formatted(time));
    answers.put(
        "/swarm/backups",
        "{'Settings':{},'NextAt':%1$s,'Backups':[{'TakenAt':%1$s,'Volumes':[{'Name':'a'}]}]}"
            .formatted(time));
    answers.put("/swarm/proxy", "{'Domains':[{'Name':'a','Backends':[{'Allow':['a']}]}]}");
    answers.put(
        "/swarm/events",
        "{'Events':[{'Time':%1$s,'FirstTime':%1$s,'Count':2,'Kind':'a','Object':'a','User':'a','TaskID':'t1'}]}"
            .formatted(time));
    String usage = "[{'Name':'a','Usage':{'NanoCPUs':1,'MemoryBytes':1},'Reserved':{}}]";
    answers.put("/swarm/stats", "{'Services':%1$s,'Nodes':%1$s}".formatted(usage));
    answers.put(
        "/swarm/health",
        ("{'Status':'degraded','At':%1$s,'Quorum':{},'Problems':['a'],'ProblemDetails':[{'Since':%1$s}],"
             + "'Managers':%2$s,'Nodes':%2$s,'Services':%2$s,'Pending':%2$s,'Networks':%2$s,'Advice':[{}]}")
            .formatted(time, objects));
  }
}
