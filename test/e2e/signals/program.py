"""A test suite in miniature. It logs its events, and finishes its work or its cleanup when the FIFO "gate" has a writer.

Usage: program.py MODE

plain    has no signal handler
cleanup  cleans up, and then ends by the signal
code     cleans up, and exits with 7
parent   has no signal handler, and waits for a child in the mode "cleanup"
guarded  like "cleanup", but ignores SIGINT once it has received it, as a Go service in the background does
service  handles SIGQUIT even if it was ignored, as the JVM and Go do, and exits after a stop signal
"""

import os
import signal
import socket
import sys

mode = sys.argv[1]
received = []


def log(event):
    os.write(os.open("events", os.O_WRONLY | os.O_APPEND | os.O_CREAT), f"{event}\n".encode())


def on_signal(number, _):
    received.append(number)
    log(signal.Signals(number).name)
    if mode == "service":
        sys.exit()
    if mode == "guarded":
        signal.signal(signal.SIGINT, signal.SIG_IGN)


for each in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
    if signal.getsignal(each) != signal.SIG_IGN:
        signal.signal(each, on_signal if mode in ("cleanup", "code", "guarded", "service") else signal.SIG_DFL)

if mode == "service":
    signal.signal(signal.SIGQUIT, lambda *_: log("thread dump"))

if mode == "guarded":
    signal.signal(signal.SIGINT, on_signal)

if mode == "parent":
    os.spawnl(os.P_WAIT, sys.executable, sys.executable, "-S", __file__, "cleanup")
    sys.exit()

os.mkfifo("gate")
log("ready")
open("gate").close()
if "SAMSA_BOOTSTRAP" in os.environ:
    host, port = os.environ["SAMSA_BOOTSTRAP"].split(":")
    socket.create_connection((host, int(port))).close()
log("cleaned up" if received else "finished")
if received and mode == "code":
    sys.exit(7)
if received:
    signal.signal(received[0], signal.SIG_DFL)
    os.kill(os.getpid(), received[0])
