"""Starts and stops servers for the test scripts, and reports how their answers differ."""

import contextlib
import pathlib
import socket
import subprocess
import sys
import time

START_SECONDS = 120
STOP_SECONDS = 60
RAFT_OFFSET = 1000


def free_ports(count):
    """Ports that nobody uses, nor those that Raft would take beside them."""
    ports = []
    with contextlib.ExitStack() as held:

        def hold(port):
            one = held.enter_context(socket.socket())
            one.bind(("127.0.0.1", port))
            return one.getsockname()[1]

        while len(ports) < count:
            port = hold(0)
            with contextlib.suppress(OSError, OverflowError):
                hold(port + RAFT_OFFSET)
                ports.append(port)
    return ports


def launch(command: list[str | pathlib.Path], log: pathlib.Path) -> subprocess.Popen[bytes]:
    """Starts a server, whose output is appended to the log."""
    with log.open("a") as output:
        return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT)


def await_ready(process: subprocess.Popen[bytes], log: pathlib.Path) -> None:
    """Kills a server that doesn't get ready in time."""
    deadline = time.monotonic() + START_SECONDS
    while "Server is ready" not in log.read_text():
        if process.poll() is not None or time.monotonic() > deadline:
            process.kill()
            raise AssertionError(f"{process.args} doesn't start:\n{log.read_text()}")
        time.sleep(0.1)


def start(server, directory, name, config):
    """Starts a program with a configuration, of which the directory keeps the file and the log; returns once it serves."""
    file = directory / f"{name}.conf"
    file.write_text(config)
    log = directory / f"{name}.log"
    log.write_text("")
    process = launch([server, "-c", file], log)
    await_ready(process, log)
    return process


def stop(processes):
    """Ends them, all at once."""
    for process in processes:
        process.terminate()
    for process in processes:
        try:
            process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired as late:
            for left in processes:
                left.kill()
            raise TimeoutError(f"process {process.pid} didn't stop") from late


@contextlib.contextmanager
def cluster(server, directory, settings):
    """Runs a node with JetStream for each name, with its further settings; gives their client ports and their processes."""
    ports = free_ports(2 * len(settings))
    clients, links = ports[::2], ports[1::2]
    routes = ", ".join(f"nats://127.0.0.1:{port}" for port in links)
    started = []
    try:
        for (name, more), client, link in zip(settings.items(), clients, links, strict=False):
            config = (
                f"listen: 127.0.0.1:{client}\nserver_name: {name}\njetstream {{ store_dir: {directory}/{name} }}\n"
                f"cluster {{ name: compared, listen: 127.0.0.1:{link}, routes: [{routes}] }}\n{more}\n"
            )
            started.append(start(server, directory, name, config))
        yield clients, started
    except AssertionError:
        for log in sorted(directory.glob("*.log")):
            print(log.name, *log.read_text().splitlines()[-20:], sep="\n  ")
        raise
    finally:
        stop(started)


def report(right, others):
    """Prints where the answers in each role differ from upstream's, then the counts, and exits."""
    passed = failed = 0
    for role, seen in others.items():
        for what, expected in right.items():
            if seen[what] == expected:
                passed += 1
            else:
                failed += 1
                print(f"as {role}, {what}:\n  upstream {expected}\n  other    {seen[what]}")
    print(f"{passed} passed, {failed} failed")
    sys.exit(1 if failed else 0)
