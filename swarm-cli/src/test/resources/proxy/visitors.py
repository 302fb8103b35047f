"""Visits shop.example.com through each node, and never retries. Exits with 1 on the first failure.

Usage: visitors.py ROOT_CERTIFICATE DIRECTORY NODE...
The files end-http and end-websocket in DIRECTORY make the visitors finish.
"""
import http.client
import os
import socket
import ssl
import sys
import threading
import time
import traceback

SITE = "shop.example.com"
SIZE = 30_000_000
root, directory, *nodes = sys.argv[1:]
tls = ssl.create_default_context(cafile=root)


class Connection(http.client.HTTPConnection):
    def __init__(self, node):
        super().__init__(SITE)
        self.node = node

    def connect(self):
        self.sock = tls.wrap_socket(socket.create_connection((self.node, 443), 60), server_hostname=SITE)


def report(line):
    os.write(1, (line + "\n").encode())


def until(signal, pause=0.2):
    yield
    report("open")
    while not os.path.exists(os.path.join(directory, signal)):
        time.sleep(pause)
        yield


def download(connection):
    connection.request("GET", "/stream/download")
    response = connection.getresponse()
    received = sum(len(response.read(1000)) for _ in until("end-http"))
    assert received + len(response.read()) == SIZE


def upload(connection):
    connection.request("POST", "/stream/upload", headers={"Content-Length": str(SIZE)})
    left = SIZE
    for _ in until("end-http"):
        connection.send(bytes(1000))
        left -= 1000
    connection.send(bytes(left))
    assert int(connection.getresponse().read()) == SIZE


def events(connection):
    connection.request("GET", "/stream/events")
    with connection.getresponse() as response:
        for _ in until("end-http"):
            assert response.read(12) == b"data: tick\n\n"


def websocket(connection):
    connection.request("GET", "/stream/websocket", headers={"Connection": "Upgrade", "Upgrade": "websocket"})
    assert connection.sock.recv(4096).startswith(b"HTTP/1.1 101")
    for _ in until("end-websocket"):
        connection.send(b"x")
        assert connection.sock.recv(1) == b"x"


def short_request(connection, method):
    connection.request(method, "/")
    response = connection.getresponse()
    assert response.read() == b"shop", response.status


def kept_alive(connection):
    for _ in until("end-http", 0.05):
        short_request(connection, "POST")


def new_connections(connection):
    for _ in until("end-http", 0.05):
        short_request(connection, "GET")
        connection.close()


def visit(visitor, node):
    try:
        connection = Connection(node)
        visitor(connection)
        connection.close()
        report("done")
    except Exception:
        report(f"failed at {time.ctime()} through {node}: {traceback.format_exc()}")
        os._exit(1)


for node in nodes:
    # The routing mesh picks a proxy at random, so several streams cover the local and the remote one.
    for visitor in [download, upload, events, websocket] * 2 + [kept_alive, new_connections]:
        threading.Thread(target=visit, args=(visitor, node)).start()
