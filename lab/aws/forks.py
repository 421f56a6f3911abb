"""Loads moto once, and forks it for each connection to a socket. argv: the socket, and JSON of calls that load its services."""

import ctypes, gc, json, os, signal, socket, sys, threading

libc = ctypes.CDLL(None, use_errno=True)
libc.prctl(1, signal.SIGTERM)  # PR_SET_PDEATHSIG
gc.disable()

from moto.server import DomainDispatcherApplication, MotoRequestHandler, create_backend_app
from werkzeug.serving import run_simple
from werkzeug.test import Client

exec(open(os.path.join(os.path.dirname(__file__), "corrections.py")).read())

app = DomainDispatcherApplication(create_backend_app)
app.debug = True
for call in json.loads(sys.argv[2]):
    Client(app).post("/", headers=call["headers"], data=call["body"])
Client(app).post("/moto-api/reset")
gc.freeze()
gc.enable()


def serve(connection):
    """Listens in the network namespace of the caller, for as long as the caller keeps the connection."""
    order = json.loads(connection.makefile().readline())
    if libc.setns(os.open(f"/proc/{order['pid']}/ns/net", os.O_RDONLY), 0) != 0:
        raise OSError(ctypes.get_errno(), "setns")
    log = os.open(order.get("logFile", os.devnull), os.O_WRONLY | os.O_CREAT | os.O_APPEND)
    os.dup2(log, 1)
    os.dup2(log, 2)
    threading.Thread(target=lambda: (connection.recv(1), os._exit(0)), daemon=True).start()
    run_simple(order["host"], order["port"], app, threaded=True, request_handler=MotoRequestHandler)


signal.signal(signal.SIGCHLD, signal.SIG_IGN)
server = socket.socket(socket.AF_UNIX)
server.bind(sys.argv[1])
server.listen()
# One write: the reader closes the pipe at the first bytes.
os.write(1, b"ready\n")
while True:
    connection, _ = server.accept()
    if os.fork() == 0:
        server.close()
        serve(connection)
    connection.close()
