"""One application of Spark for many runs of Sheaf, because starting one takes ten seconds.

Clients connect to the socket `driver` in the given folder, one after the other. If the file `kill`
is there, the executor that completes the run's first map task is killed with its map output. The
application ends when the test closes the socket `test`.
"""

import json
import os
import signal
import socket
import subprocess
import sys
import threading

folder = sys.argv[1]
sys.path.append(os.path.join(folder, "sheaf.zip"))
sys.dont_write_bytecode = True

from sheaf_spark import driver  # noqa: E402


class KillingDriver(driver.Driver):
    def extend(self, reports):
        # Spark's scheduler waits for this call, so no reduce task has fetched the output yet.
        super().extend(reports)
        mark = os.path.join(folder, "kill")
        for report in map(json.loads, reports):
            if os.path.exists(mark) and report["end"]["type"] == "succeeded":
                os.remove(mark)
                os.kill(executor_process(report["sparkTask"]["runner"]["executor"]), signal.SIGKILL)


def executor_process(executor_id):
    """The executors of a local cluster are children of the JVM that has started this process."""
    words = ["pgrep", "-P", str(os.getppid()), "-f", "executor-id %s " % executor_id]
    return int(subprocess.check_output(words))


def exit_with(test):
    test.recv(1)
    os._exit(0)


server = socket.socket(socket.AF_UNIX)
server.bind(os.path.join(folder, "driver"))
server.listen(1)
threading.Thread(target=exit_with, args=[driver.connect(os.path.join(folder, "test"))]).start()
while True:
    run = KillingDriver(server.accept()[0])
    run.serve()
    if run.context is not None:
        # A program that calls Sheaf must get its own job group back.
        assert run.context.getLocalProperty("spark.jobGroup.id") in (None, "caller")
        run.context.setJobGroup("caller", "The program that calls Sheaf")
