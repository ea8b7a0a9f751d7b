"""Runs on the executors. It passes each Spark task to the task runner, which is a Node process.

Each Python worker has one runner, and keeps it for its later tasks. This code passes data on
without parsing it. `src/spark/task/frames.ts` describes the frames between the two.
"""

import functools
import json
import os
import socket
import struct
import subprocess
import tempfile

from pyspark import AccumulatorParam, SparkFiles, TaskContext

from . import runtime

HEAD = struct.Struct(">iI")
JOB, STEP, TASK, END, REPORT, LOST = -1, -2, -3, -4, -5, -6
BUFFER_BYTES = 256 * 1024
#: How much of the standard error of a dead runner is shown.
LAST_OUTPUT_BYTES = 4000
EXIT_TIMEOUT_SECONDS = 10

_runner = None


class Reports(AccumulatorParam):
    """Carries the report of a task to the driver as soon as the task has succeeded.

    It adds nothing up. A task that runs twice reports twice, and the client counts it once.
    """

    def zero(self, value):
        return []

    def addInPlace(self, reports, more):
        reports.extend(more)
        return reports


class Step:
    """The data that all tasks of a step share. `job` and `setup` are broadcasts."""

    def __init__(self, job_id, job, step_id, setup, nodes, reports):
        self.job_id = job_id
        self.job = job
        self.step_id = step_id
        self.setup = setup
        self.nodes = nodes
        self.reports = reports

    def map(self, index, inputs):
        """Yields the map task's sorted output in pieces, as (partition, bytes)."""
        (task_input,) = inputs
        return self._run(index, task_input, ())

    def reduce(self, index, pieces):
        """Yields nothing: the runner writes the part."""
        return self._run(index, None, pieces)

    def _run(self, index, task_input, pieces):
        global _runner
        # If this task ends early, its runner is in the middle of it, and cannot be used again.
        runner, _runner = _runner, None
        if runner is None or not runner.is_alive():
            runner = Runner(self.nodes)
        try:
            runner.begin(self, index, task_input)
            for _, piece in pieces:
                runner.send(0, piece)
            runner.send(END, b"")
            tag, body = runner.receive()
            while tag >= 0:
                yield tag, body
                tag, body = runner.receive()
        except BaseException:
            runner.close()
            raise
        _runner = runner
        if tag == LOST:
            raise RuntimeError(body.decode())
        self.reports.add([body.decode()])


@functools.lru_cache(maxsize=None)
def _executor_id():
    """Spark's id of this executor, which only the command line of its JVM has.

    The JVM is the parent of the daemon that starts Python workers. If the id cannot be found, the
    daemon's PID tells the executors of a host apart.
    """
    daemon = os.getppid()
    try:
        with open("/proc/%d/stat" % daemon) as stat:
            jvm = stat.read().rsplit(")", 1)[1].split()[1]
        with open("/proc/%s/cmdline" % jvm) as command:
            words = command.read().split("\0")
        return words[words.index("--executor-id") + 1]
    except (OSError, ValueError):
        return "pid-%d" % daemon


class Runner:
    """A Node process that runs one task at a time. It exits when its socket is closed."""

    def __init__(self, nodes):
        # Spark removes these folders when the application ends.
        local = os.environ.get("SPARK_LOCAL_DIRS", "").split(",")[0] or tempfile.gettempdir()
        folder = runtime.unpack(local)
        places = {"sent": SparkFiles.get, "archive": lambda name: os.path.join(folder, name)}
        node = runtime.find_node([places.get(place, str)(name) for place, name in nodes])
        self._output = tempfile.TemporaryFile(dir=local, buffering=0)
        self._socket, theirs = socket.socketpair()
        script = os.path.join(folder, "sheaf", "dist", "spark", "task-runner.cjs")
        with theirs:
            self._process = subprocess.Popen(
                [node, script, str(theirs.fileno()), local],
                pass_fds=[theirs.fileno()],
                stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL,
                stderr=self._output,
            )
        self._reader = self._socket.makefile("rb", BUFFER_BYTES)
        self._writer = self._socket.makefile("wb", BUFFER_BYTES)
        self._job_id = None
        self._step_id = None

    def is_alive(self):
        return self._process.poll() is None

    def begin(self, step, index, task_input):
        self._output.seek(0)
        self._output.truncate()
        if self._job_id != step.job_id:
            self.send(JOB, step.job.value)
        if self._step_id != step.step_id:
            self.send(STEP, step.setup.value)
        self._job_id, self._step_id = step.job_id, step.step_id
        context = TaskContext.get()
        task = {
            "index": index,
            "input": task_input,
            "sparkId": context.taskAttemptId(),
            "sparkAttempt": context.attemptNumber(),
            "executor": _executor_id(),
        }
        self.send(TASK, json.dumps(task).encode())

    def send(self, tag, body):
        try:
            self._writer.write(HEAD.pack(tag, len(body)))
            self._writer.write(body)
            if tag < 0:
                self._writer.flush()
        except OSError:
            raise self._died() from None

    def receive(self):
        tag, length = HEAD.unpack(self._read(HEAD.size))
        return tag, self._read(length)

    def _read(self, length):
        try:
            body = self._reader.read(length)
        except OSError:
            body = None
        if body is None or len(body) < length:
            raise self._died()
        return body

    def _died(self):
        code = self._end()
        how = "by signal %d" % -code if code < 0 else "with code %d" % code
        self._output.seek(max(0, self._output.seek(0, os.SEEK_END) - LAST_OUTPUT_BYTES))
        output = self._output.read().decode(errors="replace").strip()
        host = os.uname().nodename
        return RuntimeError("Node has ended %s on %s. %s" % (how, host, output))

    def _end(self):
        try:
            self._socket.shutdown(socket.SHUT_RDWR)
        except OSError:
            pass
        try:
            return self._process.wait(EXIT_TIMEOUT_SECONDS)
        except subprocess.TimeoutExpired:
            self._process.kill()
            return self._process.wait()

    def close(self):
        self._end()
        self._output.close()
