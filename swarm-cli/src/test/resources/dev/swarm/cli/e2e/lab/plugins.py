"""Two small Docker plugins for tests. Usage: plugins.py csi|secret SOCKET. Needs only Debian's python3-grpcio.

csi:    a "disk service". /store is one directory that all hosts see. A disk is attached to one node at a time: a second
        ControllerPublishVolume is refused, as a cloud does. Every call that changes something is a line in /store/calls.
        Like hetznercloud/csi-driver, it returns the existing disk for a repeated name, answers INTERNAL if its cloud refuses
        a creation, needs its own topology key ("zone"), cannot publish a disk twice, and deletes an attached disk.
secret: answers with /store/vault/NAME. The label per-task=1 appends the task's ID and forbids reuse.
The calls for a volume or secret block while /store/held/NAME exists. The variable STORE replaces /store.
"""
import base64, ctypes, json, os, re, shutil, sys, time

NODE = os.environ.get("NODE", "?")
STORE = os.environ.get("STORE", "/store")


def note(*words):
    with open(f"{STORE}/calls", "a") as f:
        f.write(" ".join(map(str, (NODE,) + words)) + "\n")


def wait_while_held(name):
    while name and os.path.exists(f"{STORE}/held/{name}"):
        time.sleep(0.05)


def varint(n):
    return bytes([n]) if n < 128 else bytes([n & 127 | 128]) + varint(n >> 7)


def field(number, value):
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    value = value.encode() if isinstance(value, str) else value
    return varint(number << 3 | 2) + varint(len(value)) + value


class Message:
    def __init__(self, data):
        self.fields, self.data, self.at = {}, data, 0
        while self.at < len(data):
            tag, value = self.number(), self.number()
            if tag & 7 == 2:
                value, self.at = data[self.at:self.at + value], self.at + value
            self.fields.setdefault(tag >> 3, []).append(value)

    def number(self):
        byte = self.data[self.at]
        self.at += 1
        return byte if byte < 128 else byte & 127 | self.number() << 7

    def one(self, number, default=b""):
        return self.fields.get(number, [default])[0]

    def text(self, number):
        return self.one(number).decode()

    def map(self, number):
        return {Message(e).text(1): Message(e).text(2) for e in self.fields.get(number, [])}


class Refused(Exception):
    def __init__(self, text, code="FAILED_PRECONDITION"):
        super().__init__(text)
        self.code = code


def holder(volume):
    try:
        return os.readlink(f"{STORE}/attached/{volume}")
    except FileNotFoundError:
        return None


def mounted(path):
    return any(line.split()[4] == path for line in open("/proc/self/mountinfo"))


def published_elsewhere(volume, target):
    mounts = (line.split()[3:5] for line in open("/proc/self/mountinfo"))
    return any(root.endswith(f"/disks/{volume}") and point != target and point.endswith(("/ro", "/rw")) for root, point in mounts)


def zone_of(request):
    requirement = Message(request.one(7))
    places = [Message(place).map(1) for kind in (2, 1) for place in requirement.fields.get(kind, [])]
    zones = [place["zone"] for place in places if "zone" in place]
    if places and not zones:
        raise Refused('no topology has the segment "zone"', "INVALID_ARGUMENT")
    return zones[0] if zones else request.map(4).get("zone")


def bind(source, target):
    os.makedirs(target, exist_ok=True)
    if not mounted(target) and ctypes.CDLL(None).mount(source.encode(), target.encode(), None, 4096, None):
        raise Refused(f"cannot mount {source}")


def unbind(target):
    if mounted(target) and ctypes.CDLL(None).umount(target.encode()):
        raise Refused(f"cannot unmount {target}")
    if os.path.isdir(target):
        os.rmdir(target)


def capability(data):
    c = Message(data)
    return f"mode={Message(c.one(3)).one(1, 0)} fs={Message(c.one(2)).text(1)}"


class Csi:
    def GetPluginInfo(m): return field(1, "disks.test") + field(2, "1")
    def GetPluginCapabilities(m): return field(1, field(1, field(1, 1)))
    def Probe(m): return b""
    def ControllerGetCapabilities(m): return field(1, field(1, field(1, 1))) + field(1, field(1, field(1, 2)))
    def NodeGetCapabilities(m): return field(1, field(1, field(1, 1)))
    def NodeGetInfo(m): return field(1, NODE) + field(3, field(1, field(1, "zone") + field(2, os.environ.get("ZONE", "a"))))

    def CreateVolume(m):
        note("CreateVolume", m.text(1), capability(m.one(3)), json.dumps(m.map(4)), json.dumps(m.map(5)))
        if "refuse" in m.map(4):
            raise Refused("quota exceeded", "INTERNAL")
        if not re.fullmatch(r"[a-zA-Z0-9]([\w.-]{0,62}[a-zA-Z0-9])?", m.text(1)):
            raise Refused("invalid input in field 'name'", "INTERNAL")
        zone = zone_of(m)
        os.makedirs(f"{STORE}/disks/{m.text(1)}", exist_ok=True)
        topology = field(5, field(1, field(1, "zone") + field(2, zone))) if zone else b""
        return field(1, field(1, Message(m.one(2)).one(1, 0)) + field(2, m.text(1)) + topology)

    def DeleteVolume(m):
        note("DeleteVolume", m.text(1))
        if holder(m.text(1)):
            os.unlink(f"{STORE}/attached/{m.text(1)}")
        shutil.rmtree(f"{STORE}/disks/{m.text(1)}", ignore_errors=True)

    def ControllerPublishVolume(m):
        volume, node = m.text(1), m.text(2)
        note("ControllerPublishVolume", volume, node, capability(m.one(3)))
        if not os.path.isdir(f"{STORE}/disks/{volume}"):
            raise Refused("volume not found", "NOT_FOUND")
        if holder(volume) is None:
            os.makedirs(f"{STORE}/attached", exist_ok=True)
            os.symlink(node, f"{STORE}/attached/{volume}")
        if holder(volume) != node:
            raise Refused(f"attached to {holder(volume)}")
        return field(1, field(1, "device") + field(2, f"{STORE}/disks/{volume}"))

    def ControllerUnpublishVolume(m):
        note("ControllerUnpublishVolume", m.text(1), m.text(2) or "ALL-NODES")
        if holder(m.text(1)) and m.text(2) in ("", holder(m.text(1))):
            os.unlink(f"{STORE}/attached/{m.text(1)}")

    def NodeStageVolume(m):
        note("NodeStageVolume", m.text(1), m.text(3), "exists=%s" % os.path.isdir(m.text(3)), json.dumps(m.map(5)))
        if holder(m.text(1)) != NODE:
            raise Refused("not attached to this node")
        bind(m.map(2)["device"], m.text(3))

    def NodePublishVolume(m):
        note("NodePublishVolume", m.text(1), m.text(4), capability(m.one(5)), f"readonly={m.one(6, 0)}")
        if not mounted(m.text(3)):
            raise Refused("not staged")
        if published_elsewhere(m.text(1), m.text(4)):
            raise Refused("already mounted or mount point busy", "INTERNAL")
        bind(m.text(3), m.text(4))

    def NodeUnpublishVolume(m):
        note("NodeUnpublishVolume", m.text(1))
        unbind(m.text(2))

    def NodeUnstageVolume(m):
        note("NodeUnstageVolume", m.text(1))
        unbind(m.text(2))


def csi(path):
    import concurrent.futures, grpc

    class Router(grpc.GenericRpcHandler):
        def service(self, details):
            name = details.method.rsplit("/", 1)[1]

            def call(data, context):
                wait_while_held(Message(data).text(1))
                try:
                    return getattr(Csi, name)(Message(data)) or b""
                except Refused as e:
                    note("refused", name, e)
                    context.abort(grpc.StatusCode[e.code], str(e))
            return grpc.unary_unary_rpc_method_handler(call) if hasattr(Csi, name) else None

    server = grpc.server(concurrent.futures.ThreadPoolExecutor(16), [Router()])
    server.add_insecure_port("unix:" + path)
    server.start()
    server.wait_for_termination()


def secret(path):
    import http.server, socketserver

    class Handler(http.server.BaseHTTPRequestHandler):
        def log_message(self, *ignored): pass

        def do_POST(self):
            request = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "{}")
            note(self.path, json.dumps(request))
            wait_while_held(request.get("SecretName"))
            try:
                value = open(STORE + "/vault/" + request["SecretName"], "rb").read()
                own = "per-task" in request.get("SecretLabels", {})
                answer = {"Value": base64.b64encode(value + (b"-" + request["TaskID"].encode() if own else b"")).decode(), "DoNotReuse": own}
            except (OSError, KeyError):
                answer = {"Err": "the vault is sealed"}
            body = json.dumps(answer).encode()
            self.send_response(200)
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    socketserver.ThreadingUnixStreamServer(path, Handler).serve_forever()


if __name__ == "__main__":
    import signal
    signal.signal(signal.SIGTERM, lambda *ignored: os._exit(0))
    if os.path.exists(sys.argv[2]):
        os.unlink(sys.argv[2])
    {"csi": csi, "secret": secret}[sys.argv[1]](sys.argv[2])
