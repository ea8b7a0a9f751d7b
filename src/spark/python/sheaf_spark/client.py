"""Brings Spark's driver and Sheaf's client together. Either one may start the other.

`sheaf run --on spark` starts spark-submit, and the driver connects to it. If spark-submit is called
with the files of `sheaf bundle`, the driver starts the client, with a job from the archive.
"""

import atexit
import collections
import functools
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import threading

from . import driver, runtime

#: The only arguments if `sheaf run` has started this driver: this flag, and the path of a socket.
CONNECT = "--connect"
EXIT_USAGE = 2
POLL_SECONDS = 0.2
ERROR_LINES_MAX = 200


def main(args):
    """The whole application. Returns the exit code."""
    drivers = []
    try:
        if args[:1] == [CONNECT]:
            # Spark may wait for hours for free resources, and cannot be interrupted then.
            drivers.append(driver.Driver(driver.connect(args[1]), lambda: os._exit(1)))
            drivers[0].serve()
            return 0
        return _run_client(args, drivers, collections.deque(maxlen=0))
    except runtime.NoNode as error:
        print("error: %s" % error, file=sys.stderr)
        return EXIT_USAGE
    finally:
        for each in drivers:
            each.stop_spark()


def run(*args):
    """Runs a job of the archive in the active SparkContext, which stays active.

    The arguments are those of `sheaf run`: `run("word-count.ts", "s3://in", "-o", "s3://out")`.
    Raises RuntimeError with the job's error if it fails.
    """
    printed = collections.deque(maxlen=ERROR_LINES_MAX)
    code = _run_client([str(arg) for arg in args], [], printed)
    if code != 0:
        _, _, error = ("\n" + "".join(printed)).rpartition("\nerror: ")
        raise RuntimeError("Sheaf has ended with exit code %d. %s" % (code, error.strip()))


@functools.lru_cache(maxsize=None)
def _unpacked():
    parent = tempfile.mkdtemp(prefix="sheaf-")
    atexit.register(shutil.rmtree, parent, ignore_errors=True)
    return runtime.unpack(parent)


def _run_client(args, drivers, printed):
    """Runs the client. Appends the Driver to `drivers`, and the client's output to `printed`."""
    folder = _unpacked()
    jobs = os.path.join(folder, "jobs")
    names = sorted(os.listdir(jobs))
    if not args or args[0] not in names:
        usage = "error: The first argument must be a job of the archive: %s. Usage: %s"
        message = usage % (", ".join(names), "sheaf.py JOB INPUT... -o DIR [options]")
        printed.append(message)
        print(message, file=sys.stderr)
        return EXIT_USAGE
    installed = driver.installed_node(driver.read_conf())
    own = [os.path.join(folder, runtime.NODE)] if runtime.has_node() else []
    node = runtime.find_node([installed] if installed is not None else own + ["node"])
    with open(os.path.join(folder, "environment.json")) as file:
        environment = {**os.environ, **json.load(file), "SHEAF_SPARK_PACKED": "1"}
    with tempfile.TemporaryDirectory(prefix="sheaf-") as private:
        with socket.socket(socket.AF_UNIX) as server:
            environment["SHEAF_SPARK_DRIVER"] = os.path.join(private, "driver")
            server.bind(environment["SHEAF_SPARK_DRIVER"])
            server.listen(1)
            command = [node, os.path.join(folder, "sheaf", "bin", "sheaf"), "run", "--on", "spark"]
            client = subprocess.Popen(
                command + [os.path.join(jobs, args[0])] + args[1:],
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
            )
            return _serve_client(client, server, drivers, printed)


def _serve_client(client, server, drivers, printed):
    printing = threading.Thread(target=_print_lines, args=(client.stdout, printed))
    printing.start()
    server.settimeout(POLL_SECONDS)
    try:
        # A client that refuses its arguments ends without connecting.
        while not drivers and client.poll() is None:
            try:
                drivers.append(driver.Driver(server.accept()[0]))
            except socket.timeout:
                continue
            drivers[0].serve()
    except BaseException:
        client.terminate()
        raise
    finally:
        client.wait()
        printing.join()
    return client.returncode


def _print_lines(lines, printed):
    """Prints the client's output, because a notebook hides the output of child processes."""
    with lines:
        for line in lines:
            text = line.decode(errors="replace")
            printed.append(text)
            print(text, end="", flush=True)
