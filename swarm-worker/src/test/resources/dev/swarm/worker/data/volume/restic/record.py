#!/usr/bin/env python3
"""Records what the installed restic prints when a store or a run fails: record.py [CASE...]

Each case has its own server on loopback; SFTP needs rclone. All cases take about 20 minutes, because
restic retries for that long. ResticTest replays the files. Exit code 137 means that restic was still
retrying.
"""
import concurrent.futures
import http.server
import os
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import threading
import urllib.parse

DENIED = 403, "AccessDenied", "Access Denied."
BUSY = 503, "ServiceUnavailable", "Please reduce your request rate."
FULL = 507, "XMinioStorageFull", "Storage backend has reached its minimum free drive threshold."
REVOKED = 403, "InvalidAccessKeyId", "The AWS Access Key Id you provided does not exist in our records."
NO_BUCKET = 404, "NoSuchBucket", "The specified bucket does not exist"
PROBE, CHECK, BACKUP = "list locks --no-lock", "check --read-data-subset 1/1", "backup . --force"


class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self):
        url = urllib.parse.urlparse(self.path)
        name, objects = url.path.removeprefix("/bucket/"), self.server.objects
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if fault := self.server.fault(f"{self.command} {name}"):
            return self.reply(fault[0], "<Error><Code>%s</Code><Message>%s</Message></Error>" % fault[1:])
        if "location" in url.query:
            return self.reply(200, "<LocationConstraint/>")
        if not name:
            prefix = urllib.parse.parse_qs(url.query).get("prefix", [""])[0]
            return self.reply(200, "<ListBucketResult>%s</ListBucketResult>" % "".join(
                f"<Contents><Key>{key}</Key><Size>{len(data)}</Size></Contents>"
                for key, data in list(objects.items()) if key.startswith(prefix)))
        if self.command == "PUT":
            objects[name] = re.sub(rb"(^|\r\n)\w+;chunk-signature=\w+\r\n", b"", body)[:-2]
            return self.reply(200, "")
        if self.command == "DELETE":
            objects.pop(name, None)
            return self.reply(204, "")
        if name not in objects:
            return self.reply(404, "")
        first, last = self.headers.get("Range", "bytes=0-")[6:].split("-")
        self.reply(200, objects[name][int(first):int(last) + 1 if last else None])

    def reply(self, status, body):
        self.send_response_only(status)
        self.send_header("Content-Length", len(body))
        self.send_header("Last-Modified", self.date_time_string())
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body.encode() if isinstance(body, str) else body[:self.server.bytes_max])

    do_GET = do_HEAD = do_PUT = do_DELETE = answer


class Store(http.server.ThreadingHTTPServer):
    def __init__(self, objects):
        super().__init__(("127.0.0.1", 0), Handler)
        self.objects, self.fault, self.bytes_max = dict(objects), lambda request: None, None
        self.password = "the-password"
        self.scratch = tempfile.TemporaryDirectory()
        self.files = pathlib.Path(self.scratch.name)
        (self.files / "data").mkdir()
        (self.files / "data/file").write_bytes(os.urandom(100_000))
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def restic(self, command):
        """Leaves out a line that differs from an earlier one only in its numbers."""
        limit = ["timeout", "--foreground", "-sKILL", "30" if command == PROBE else "2400"]
        unprivileged = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"] * (os.getuid() == 0)
        ended = subprocess.run(
            [*limit, *unprivileged, "restic", *command.split(), "--json", "--no-cache"],
            capture_output=True, text=True, cwd=self.files,
            env={"PATH": os.environ["PATH"], "RESTIC_PROGRESS_FPS": "1", "RESTIC_PASSWORD": self.password,
                 "RESTIC_REPOSITORY": f"s3:http://127.0.0.1:{self.server_port}/bucket",
                 "AWS_ACCESS_KEY_ID": "the-key", "AWS_SECRET_ACCESS_KEY": "the-secret"})
        lines = [f"{stream} {line}" for stream, text in [("err", ended.stderr), ("out", ended.stdout)]
                 for line in text.replace(os.uname().nodename, "host").splitlines() if line]
        distinct = {re.sub(r"\d[\d.ms]*", "", line): line for line in lines}
        return "\n".join([f"$ restic {command}", *distinct.values(), f"exit {ended.returncode}\n"])

    def refuse(self, request, error):
        self.fault = lambda line: error if line.startswith(request) else None

    def largest(self, folder):
        return max((key for key in self.objects if key.startswith(folder)), key=lambda key: len(self.objects[key]))

    def change(self, folder, edit=lambda data: data[:50] + bytes([data[50] ^ 1]) + data[51:]):
        key = self.largest(folder)
        self.objects[key] = edit(self.objects[key])

    def leave_lock(self, deletes=True):
        self.refuse("DELETE", DENIED)
        self.restic("cat config")
        if deletes:
            self.refuse("", None)

    def stop(self):
        self.shutdown()
        self.server_close()

    def churn(self):
        """Creates and deletes files and directories for a minute."""
        script = "while mkdir -p data/tmp/a data/tmp/b; do touch $(seq -f data/tmp/%g 300); rm -r data/tmp; done"
        self.writer = subprocess.Popen(["timeout", "60", "sh", "-c", script], cwd=self.files)


CASES = {
    "probe": (PROBE, Store.leave_lock),
    "probe-no-locks": (PROBE, lambda store: None),
    "probe-no-repository": (PROBE, lambda store: store.objects.clear()),
    "probe-no-bucket": (PROBE, lambda store: store.refuse("", NO_BUCKET)),
    "probe-revoked-key": (PROBE, lambda store: store.refuse("", REVOKED)),
    "probe-denied": (PROBE, lambda store: store.refuse("", DENIED)),
    "probe-unreachable": (PROBE, Store.stop),
    "probe-wrong-password": (PROBE, lambda store: setattr(store, "password", "other")),
    "init": ("init", lambda store: store.objects.clear()),
    "lock": ("cat config", lambda store: None),
    "lock-no-delete": ("cat config", lambda store: store.refuse("DELETE", DENIED)),
    "lock-read-only": ("cat config", lambda store: store.refuse("PUT", DENIED)),
    "unlock": ("unlock", Store.leave_lock),
    "unlock-no-delete": ("unlock", lambda store: store.leave_lock(deletes=False)),
    "backup-no-delete": (BACKUP, lambda store: store.leave_lock(deletes=False)),
    "backup-full": (BACKUP, lambda store: store.refuse("PUT data", FULL)),
    "backup-busy": (BACKUP, lambda store: store.refuse("PUT data", BUSY)),
    "backup-vanished": (BACKUP, Store.churn),
    "backup-unreadable": (BACKUP, lambda store: (store.files / "data/private").touch(0)),
    "restore-changed-pack": ("restore latest --target copy --no-lock", lambda store: store.change("data")),
    "check": (CHECK, lambda store: None),
    "check-locked": (CHECK, Store.leave_lock),
    "check-read-only": (CHECK, lambda store: store.refuse("PUT", DENIED)),
    "check-denied-pack": (CHECK, lambda store: store.refuse("GET data", DENIED)),
    "check-denied-index": (CHECK, lambda store: store.refuse("GET index", DENIED)),
    "check-busy": (CHECK, lambda store: store.refuse("GET " + store.largest("data"), BUSY)),
    "check-broken-download": (CHECK, lambda store: setattr(store, "bytes_max", 50_000)),
    "check-changed-pack": (CHECK, lambda store: store.change("data")),
    "check-changed-index": (CHECK, lambda store: store.change("index")),
    "check-changed-snapshot": (CHECK, lambda store: store.change("snapshots")),
    "check-short-pack": (CHECK, lambda store: store.change("data", lambda data: data[:-100])),
    "check-missing-pack": (CHECK, lambda store: store.objects.pop(store.largest("data"))),
    "check-missing-index": (CHECK, lambda store: store.objects.pop(store.largest("index"))),
}


# The client's key, and the name and the key in its known hosts.
SFTP_CASES = {
    "sftp-changed-host-key": ("client", "[127.0.0.1]:{}", "stranger"),
    "sftp-unknown-host": ("client", "127.0.0.2", "server"),
    "sftp-passphrase": ("locked", "[127.0.0.1]:{}", "server"),
    "sftp-refused-key": ("stranger", "[127.0.0.1]:{}", "server"),
    "sftp-invalid-key": ("truncated", "[127.0.0.1]:{}", "server"),
}


def record_sftp(name):
    key, host, host_key = SFTP_CASES[name]
    with tempfile.TemporaryDirectory() as scratch:
        files = pathlib.Path(scratch)
        for new in "server", "client", "stranger", "locked":
            passphrase = "passphrase" * (new == "locked")
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", passphrase, "-f", files / new], check=True)
        (files / "truncated").touch(0o600)
        (files / "truncated").write_text((files / "client").read_text()[:200])
        (files / "authorized").write_text((files / "client.pub").read_text() + (files / "locked.pub").read_text())
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        (files / "hosts").write_text(f"{host.format(port)} {(files / f'{host_key}.pub').read_text()}")
        server = subprocess.Popen(
            ["rclone", "serve", "sftp", ".", f"--addr=127.0.0.1:{port}", "--key=server",
             "--authorized-keys=authorized", "--config=/dev/null"], cwd=files, stderr=subprocess.PIPE, text=True)
        try:
            next(line for line in server.stderr if "listening" in line)
            with open(files / "errors", "a") as errors:
                ended = subprocess.run(
                    ["restic", *PROBE.split(), "--json", "--no-cache", "-o",
                     f"sftp.args=-E {errors.name} -i {files / key} -o IdentitiesOnly=yes"
                     f" -o UserKnownHostsFile={files}/hosts -o StrictHostKeyChecking=yes -o BatchMode=yes"],
                    stderr=errors,
                    env={"PATH": os.environ["PATH"], "RESTIC_PASSWORD": "the-password",
                         "RESTIC_REPOSITORY": f"sftp://backup@127.0.0.1:{port}/shop"})
        finally:
            server.terminate()
        printed = (files / "errors").read_text().replace(scratch, "/run")
    lines = [f"err {line}" for line in printed.splitlines() if line]
    output = "\n".join([f"$ restic {PROBE}", *lines, f"exit {ended.returncode}\n"])
    pathlib.Path(__file__).with_name(name + ".txt").write_text(output)


def record(name):
    if name in SFTP_CASES:
        return record_sftp(name)
    command, prepare = CASES[name]
    store = Store(healthy.objects)
    prepare(store)
    output = store.restic(command)
    while prepare is Store.churn and store.writer.poll() is None:
        if output.endswith("exit 3\n"):
            store.writer.terminate()
        else:  # a file must vanish between two system calls
            output = store.restic(command)
    pathlib.Path(__file__).with_name(name + ".txt").write_text(output)


healthy = Store({})
for step in "init", BACKUP:
    output = healthy.restic(step)
    assert output.endswith("exit 0\n"), output
with concurrent.futures.ThreadPoolExecutor(10) as threads:
    list(threads.map(record, sys.argv[1:] or [*CASES, *SFTP_CASES]))
