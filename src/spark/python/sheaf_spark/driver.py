"""Spark's driver. It makes a Spark job of each step that Sheaf's client sends.

Spark starts the tasks, runs lost ones again, and carries the sorted map output in pieces to the
reduce tasks. `src/spark/client/driver-link.ts` describes the messages.

What always holds: when the connection to the client ends, the running steps are cancelled.
"""

import contextlib
import fractions
import gc
import json
import os
import queue
import socket
import threading
import time
import uuid

from py4j.protocol import Py4JJavaError
from pyspark import RDD, InheritableThread, SparkConf, SparkContext
from pyspark.serializers import UTF8Deserializer

from . import runtime, tasks

#: Spark's minimum for the memory overhead of an executor.
OVERHEAD_MIB = 384
#: How long a standalone cluster may take for its first executor, before the job is planned anyway.
EXECUTOR_TIMEOUT_SECONDS = 10
POLL_SECONDS = 0.1
ERROR_CHARS_MAX = 200_000

#: The files that were already sent to executors, as (application id, path).
_sent = set()


def read_conf():
    """Reads spark-submit's settings. Setting a property first connects to the JVM that has them."""
    SparkContext.setSystemProperty("sheaf.driver", "true")
    return SparkConf()


def installed_node(conf):
    """The path in `spark.sheaf.node=local:PATH`, a Node installed on each machine; or None."""
    setting = conf.get("spark.sheaf.node", "")
    return setting[len(runtime.INSTALLED) :] if setting.startswith(runtime.INSTALLED) else None


class Driver:
    """Serves one run of a client. It uses the active SparkContext, or starts one."""

    def __init__(self, connection, on_early_end=None):
        """`on_early_end` is called if the client ends while Spark starts."""
        self._connection = connection
        self._on_early_end = on_early_end
        self._sending = threading.Lock()
        self._requests = queue.Queue()
        self._has_ended = threading.Event()
        self._is_served = threading.Event()
        self._id = "sheaf-" + uuid.uuid4().hex
        self._is_starting = False
        self._nodes = None
        self._reports = None
        self._job = None
        self._inputs = []
        self._steps = []
        self._has_large_shuffle = False
        self.context = None

    def serve(self):
        """Returns when the client has ended the connection, or Spark's JVM has died."""
        threading.Thread(target=self._read, daemon=True).start()
        handlers = {
            "start": self._start,
            "job": self._keep_job,
            "task": lambda task: self._inputs.append(task),
            "step": self._start_step,
        }
        try:
            for request in iter(self._requests.get, None):
                if self._has_ended.is_set():
                    break
                self._handle(handlers[request["type"]], request)
        finally:
            # `_read` then cancels the steps.
            with contextlib.suppress(OSError):
                self._connection.shutdown(socket.SHUT_RD)
            for step in self._steps:
                step.join()
            self._is_served.set()
            # `close` alone waits for the thread that reads.
            with contextlib.suppress(OSError):
                self._connection.shutdown(socket.SHUT_RDWR)
            self._connection.close()

    def _handle(self, handler, request):
        try:
            handler(request)
        except Exception as error:
            if not _is_jvm_alive():
                self._has_ended.set()
                self._requests.put(None)
                return
            text = _text_of(error)[:ERROR_CHARS_MAX]
            self._send({"type": "failed", "id": request.get("id"), "error": text})

    def stop_spark(self):
        """Ends the application. Call it only before this process exits."""
        # `SparkContext.stop` is avoided, because it waits up to a second for a Python thread.
        if self.context is not None and _is_jvm_alive():
            self.context._jsc.stop()

    def extend(self, reports):
        """Called by the accumulator with the reports of finished tasks."""
        for report in reports:
            self._send({"type": "report", "report": report})

    def _read(self):
        try:
            with self._connection.makefile("rb") as lines:
                for line in lines:
                    self._requests.put(json.loads(line))
        except (OSError, ValueError):
            pass
        self._has_ended.set()
        self._requests.put(None)
        if self._is_starting and self._on_early_end is not None:
            self._on_early_end()
        # A step that is being submitted escapes the first cancellation.
        while not self._is_served.wait(POLL_SECONDS):
            if self.context is not None:
                self.context.cancelJobGroup(self._id)

    def _send(self, message):
        with self._sending:
            try:
                self._connection.sendall(json.dumps(message).encode() + b"\n")
            except OSError:
                pass  # The client has ended, which `_read` finds out too.

    def _start(self, request):
        conf = read_conf()
        _make_room_for_node(conf, request["slotMiB"])
        self._is_starting = True
        try:
            context = self.context = SparkContext.getOrCreate(conf)
        finally:
            self._is_starting = False
        conf = context.getConf()
        if os.path.basename(runtime.ARCHIVE) not in _names_in(conf.get("spark.submit.pyFiles", "")):
            _send_once(context, runtime.ARCHIVE, context.addPyFile)
        self._nodes = _nodes_of_executors(context, request.get("node"))
        self._reports = context.accumulator(self, tasks.Reports())
        self._wait_for_executor()
        host = conf.get("spark.driver.host")
        self._send(
            {
                "type": "ready",
                "application": context.applicationId,
                "url": context.uiWebUrl,
                "slots": _slots(context),
                "executorSlots": _executor_slots(conf),
                "host": host,
                "bindAddress": conf.get("spark.driver.bindAddress", host),
                "port": conf.get("spark.sheaf.port", "0"),
            }
        )

    def _wait_for_executor(self):
        """YARN and Kubernetes wait for executors by themselves, a standalone master does not."""
        context = self.context
        is_dynamic = context.getConf().get("spark.dynamicAllocation.enabled", "false") == "true"
        if is_dynamic or not context.master.startswith("spark://"):
            return
        deadline = time.monotonic() + EXECUTOR_TIMEOUT_SECONDS
        # The list includes the driver.
        while len(context._jsc.sc().statusTracker().getExecutorInfos()) < 2:
            if time.monotonic() > deadline or self._has_ended.wait(POLL_SECONDS):
                return

    def _keep_job(self, request):
        self._job = self.context.broadcast(request["setup"].encode())

    def _start_step(self, request):
        """Spark runs the jobs of different threads at the same time."""
        request["inputs"], self._inputs = self._inputs, []
        thread = InheritableThread(self._handle, args=(self._run_step, request), daemon=True)
        thread.start()
        self._steps = [step for step in self._steps if step.is_alive()] + [thread]

    def _run_step(self, request):
        context = self.context
        # Spark removes shuffle files only after the JVM has garbage-collected the shuffle's
        # objects, and it forces a collection only every half hour. A long pipeline would fill the
        # disks.
        if self._has_large_shuffle:
            self._has_large_shuffle = False
            gc.collect()
            context._jvm.System.gc()
        setup = context.broadcast(request["setup"].encode())
        step_id = "%s-%d" % (self._id, request["id"])
        step = tasks.Step(self._id, self._job, step_id, setup, self._nodes, self._reports)
        maps, reduces = len(request["inputs"]), request["reduces"]
        if maps == 0:
            stage = context.parallelize([], reduces)
        else:
            stage = _map_inputs(context, request["inputs"]).mapPartitionsWithIndex(step.map)
        if maps > 0 and reduces > 0:
            stage = stage.partitionBy(reduces, int)
        if reduces > 0:
            stage = stage.mapPartitionsWithIndex(step.reduce)
        with _job_group(context, self._id, request["name"]):
            stage.collect()
        self._has_large_shuffle |= request["isLarge"]
        self._send({"type": "done", "id": request["id"]})
        setup.unpersist()


def _map_inputs(context, inputs):
    """An RDD with one partition for each map task, which prefers the hosts that have its input."""
    if not any(task["hosts"] for task in inputs):
        return context.parallelize([task["input"] for task in inputs], len(inputs))
    # Only Scala's API takes preferred hosts.
    jvm = context._jvm
    as_seq = jvm.org.apache.spark.api.python.PythonUtils.toSeq
    located = [jvm.scala.Tuple2(task["input"], as_seq(task["hosts"])) for task in inputs]
    strings = jvm.scala.reflect.ClassTag.apply(jvm.java.lang.Class.forName("java.lang.String"))
    rdd = context._jsc.sc().makeRDD(as_seq(located), strings)
    return RDD(rdd.toJavaRDD(), context, UTF8Deserializer())


def _nodes_of_executors(context, clients_node):
    """The Node binaries that an executor tries in order, each as (source, name)."""
    conf = context.getConf()
    installed = installed_node(conf)
    if installed is not None:
        return [("machine", installed)]
    on_path = ("machine", "node")
    if runtime.has_node():
        return [("archive", runtime.NODE), on_path]
    named = conf.get("spark.sheaf.node", "")
    if named != "":
        _send_once(context, named, context.addFile)
        return [("sent", os.path.basename(named))]
    if context.master.startswith("local"):
        return [("machine", clients_node["path"])]
    if not clients_node["canBeSent"]:
        return [on_path]
    _send_once(context, clients_node["path"], context.addFile)
    return [("sent", os.path.basename(clients_node["path"])), on_path]


def _send_once(context, path, add):
    if (context.applicationId, path) not in _sent:
        add(path)
        _sent.add((context.applicationId, path))


def _names_in(paths):
    return [os.path.basename(path) for path in paths.split(",")]


@contextlib.contextmanager
def _job_group(context, group, description):
    """Sets the job group of this thread, and then gives the caller its own back."""
    names = ("spark.jobGroup.id", "spark.job.description", "spark.job.interruptOnCancel")
    before = {name: context.getLocalProperty(name) for name in names}
    context.setJobGroup(group, description, interruptOnCancel=True)
    try:
        yield
    finally:
        for name, value in before.items():
            context.setLocalProperty(name, value)


def _make_room_for_node(conf, slot_mib):
    """YARN and Kubernetes kill an executor that takes more memory than it has asked for."""
    has_limit = conf.get("spark.master", "").startswith(("yarn", "k8s:"))
    names = ("spark.executor.memoryOverhead", "spark.executor.memoryOverheadFactor")
    if has_limit and not any(conf.contains(name) for name in names):
        conf.set(names[0], "%dm" % (OVERHEAD_MIB + _executor_slots(conf) * slot_mib))


def _tasks_on(cores, conf):
    """How many tasks run on some cores at once. A task may ask for a fraction of a core."""
    return int(cores / fractions.Fraction(conf.get("spark.task.cpus", "1").strip()))


def _executor_slots(conf):
    cores = int(conf.get("spark.executor.cores", "1"))
    return max(1, _tasks_on(cores, conf))


def _slots(context):
    """How many tasks will run at once. Executors that were asked for may not be there yet."""
    conf = context.getConf()
    executors = int(conf.get("spark.executor.instances", "0"))
    cores = max(context.defaultParallelism, int(conf.get("spark.cores.max", "0")))
    return max(executors * _executor_slots(conf), _tasks_on(cores, conf))


def _is_jvm_alive():
    try:
        SparkContext._jvm.System.nanoTime()
    except Exception:
        return False
    return True


def _text_of(error):
    if isinstance(error, Py4JJavaError):
        return error.java_exception.toString()
    return str(error) or repr(error)


def connect(path):
    connection = socket.socket(socket.AF_UNIX)
    connection.connect(path)
    return connection
