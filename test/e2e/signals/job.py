"""Runs a job as an interactive shell does: in a process group of its own, and optionally with a terminal.

Usage: job.py terminal|pipe COMMAND...

The job's output is copied to stdout. Its pid and its end are written to stderr, as one JSON object per line.
The input "C" types Ctrl-C, and "H" closes the terminal.
"""

import fcntl
import json
import os
import select
import signal
import sys
import termios
import threading

has_terminal = sys.argv[1] == "terminal"
reader, writer = os.openpty() if has_terminal else os.pipe()
if has_terminal:
    fcntl.ioctl(writer, termios.TIOCSCTTY, 0)

pid = os.fork()
if pid == 0:
    os.setpgid(0, 0)
    if has_terminal:
        signal.signal(signal.SIGTTOU, signal.SIG_IGN)
        os.tcsetpgrp(writer, os.getpid())
    for each in (signal.SIGTTOU, signal.SIGPIPE):
        signal.signal(each, signal.SIG_DFL)
    os.dup2(writer if has_terminal else os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(writer, 1)
    os.dup2(writer, 2)
    os.environ["SIGNAL_TEST_JOB"] = os.getcwd()
    os.execvp(sys.argv[2], sys.argv[2:])


def report(**fields):
    print(json.dumps(fields), file=sys.stderr, flush=True)


def hang_up(*_):
    os.killpg(pid, signal.SIGHUP)


def wait_for_job():
    # The zombie keeps the group's id in use.
    return os.waitid(os.P_PID, pid, os.WEXITED | os.WNOWAIT)


def close_after_job(descriptor):
    wait_for_job()
    os.close(descriptor)


signal.signal(signal.SIGHUP, hang_up)
report(pid=pid)
exited, running = os.pipe()
threading.Thread(target=close_after_job, args=[running], daemon=True).start()
sources = [0, reader, exited]
while True:
    # The output comes first, so that it is complete when a command is acknowledged.
    ready = select.select(sources, [], [])[0]
    if reader in ready:
        os.write(1, os.read(reader, 65536))
    elif exited in ready:
        sources.remove(exited)
        end = wait_for_job()
        is_exit = end.si_code == os.CLD_EXITED
        report(end=end.si_status if is_exit else signal.Signals(end.si_status).name)
    else:
        command = os.read(0, 1)
        if command == b"":
            break
        if command == b"C" and reader in sources:
            os.write(reader, b"\x03")
        if command == b"H" and reader in sources:
            sources.remove(reader)
            os.close(reader)
        report(done=True)
