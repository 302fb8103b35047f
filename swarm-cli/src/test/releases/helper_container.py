"""Runs the shell script of a backup's helper container for stub-engine, with the installed restic.

restic stores its directory and user in each snapshot, so record-data sets STUB_ENGINE_MOUNTS, and
the script gets real mounts. Tests cannot rely on user namespaces. For them, the script's paths are
replaced with those of the host, and a mount inside another becomes a copy.
"""
import contextlib
import os
import re
import shutil
import signal
import struct
import subprocess
import tempfile

SCRIPT_END = b"} </dev/null\n"


def with_mounts(mounts):
    command = ["bwrap", "--unshare-user", "--uid", "0", "--gid", "0", "--dev", "/dev"]
    for path in "/usr", "/bin", "/lib", "/lib64", "/etc":
        command += ["--ro-bind-try", path, path]
    command += ["--ro-bind", shutil.which("restic"), "/opt/restic", "--setenv", "PATH", "/opt:/bin"]
    for target, source in sorted(mounts.items()):
        command += ["--bind", source, target]
    return command


def with_host_paths(script, mounts):
    for target, source in mounts.items():
        outer, name = os.path.split(target)
        if outer in mounts:
            shutil.copytree(source, f"{mounts[outer]}/{name}", symlinks=True, dirs_exist_ok=True)
    targets = "|".join(map(re.escape, mounts))
    return re.sub(rf"(?<=[ '>])({targets})\b", lambda found: mounts[found[1]], script)


def run_like_container(command, script, directory):
    """As in a container, the background processes end with the main process."""
    with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
        process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=out, stderr=err, cwd=directory,
            env={"PATH": os.environ["PATH"]}, start_new_session=True,
        )
        process.communicate(script.encode())
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        out.seek(0)
        err.seek(0)
        return subprocess.CompletedProcess(command, process.returncode, out.read(), err.read())


def run(request, stdin, output):
    """Runs the container that `request` created, and returns its exit code."""
    script = ""
    for line in stdin:  # the daemon does not close the stream
        script += line.decode()
        if line == SCRIPT_END:
            break
    with tempfile.TemporaryDirectory() as scratch:
        mounts = dict.fromkeys(["/tmp", *request["HostConfig"]["Tmpfs"]], scratch)
        mounts |= {mount["Target"]: mount["Source"] for mount in request["HostConfig"]["Mounts"]}
        command = request["Entrypoint"] + request["Cmd"]
        if "STUB_ENGINE_MOUNTS" in os.environ:
            command = with_mounts(mounts) + command
        else:
            script = with_host_paths(script, mounts)
        ended = run_like_container(command, script, scratch)
    for stream, text in (1, ended.stdout), (2, ended.stderr):
        for line in text.splitlines(keepends=True):
            output.write(struct.pack(">BxxxI", stream, len(line)) + line)
    return ended.returncode
