"""The archive that this code is imported from. It also has Sheaf, and may have jobs and Node."""

import fcntl
import hashlib
import os
import re
import shutil
import subprocess
import zipfile

ARCHIVE = os.path.abspath(__loader__.archive)
#: The path of Node in the archive.
NODE = "node"
#: A value of `spark.sheaf.node` that begins with this names a Node that each machine has.
INSTALLED = "local:"
VERSION_TIMEOUT_SECONDS = 60


class NoNode(Exception):
    """This machine has no Node that can run Sheaf."""


def has_node():
    with zipfile.ZipFile(ARCHIVE) as archive:
        return NODE in archive.namelist()


def unpack(parent):
    """Returns a folder below `parent` with the content of the archive.

    All Python workers of an executor call this at once. The first one unpacks, the others wait.
    """
    with zipfile.ZipFile(ARCHIVE) as archive:
        content = repr([(member.filename, member.CRC) for member in archive.infolist()])
        name = "sheaf-" + hashlib.sha256(content.encode()).hexdigest()[:16]
        folder = os.path.join(parent, name)
        with open(folder + ".lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not os.path.isdir(folder):
                unfinished = folder + ".new"
                shutil.rmtree(unfinished, ignore_errors=True)
                archive.extractall(unfinished)
                if NODE in archive.namelist():
                    os.chmod(os.path.join(unfinished, NODE), 0o755)
                os.rename(unfinished, folder)
    return folder


def find_node(candidates):
    """Returns the first of these programs that starts here and is new enough."""
    reasons = []
    for candidate in candidates:
        reason = _why_unusable(candidate)
        if reason is None:
            return candidate
        reasons.append("  %s: %s" % (candidate, reason))
    raise NoNode(
        "Cannot run Node on %s:\n%s\nSheaf needs Node 26 or later. "
        "Name one for Linux that Spark sends to its machines, with --conf spark.sheaf.node=PATH, "
        "or one that they all have, with --conf spark.sheaf.node=local:PATH."
        % (os.uname().nodename, "\n".join(reasons))
    )


def _why_unusable(node):
    try:
        answer = subprocess.run(
            [node, "--version"],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            timeout=VERSION_TIMEOUT_SECONDS,
        )
    except OSError as error:
        return error.strerror
    except subprocess.TimeoutExpired:
        return "it does not answer"
    text = answer.stdout.decode(errors="replace").strip()
    found = re.fullmatch(r"v(\d+)\.(\d+)\.\S+", text)
    if found is None:
        return text[:500] or "it ends with code %d" % answer.returncode
    version = (int(found[1]), int(found[2]))
    if version >= (22, 12) or (20, 19) <= version < (21, 0):
        return None
    return "it is Node " + text
