"""The functions of pipelines/functions in Python, on batches of Arrow, for DuckDB and Spark.

They use the fastest libraries that we know: ua-parser with its resolver in Rust, lexbor, NumPy.
"""

from functools import cache
from zlib import crc32

import numpy as np
import pyarrow as pa

# Where the names of ua-parser differ from those of ua-parser-js.
NAMES = {
    "Chrome Mobile": "Chrome",
    "Chrome Mobile iOS": "Chrome",
    "Firefox Mobile": "Firefox",
    "Mac OS X": "Mac OS",
}


@cache
def agent_parser():
    from ua_parser import Parser, load_lazy_builtins, regex

    return Parser(regex.Resolver(load_lazy_builtins()))


@cache
def client_of(agent):
    from ua_parser import Domain

    found = agent_parser()(agent, Domain.USER_AGENT | Domain.OS)
    browser, system = found.user_agent, found.os.family
    return {
        "browser": NAMES.get(browser.family, browser.family),
        "version": browser.major,
        "system": NAMES.get(system, system),
    }


def clients(agents):
    distinct = agents.dictionary_encode()
    return pa.array([client_of(it) for it in distinct.dictionary.to_pylist()]).take(distinct.indices)


def is_prose(words, text):
    if len(words) < 150 or not 3 <= (len(text) + 1) / len(words) - 1 <= 10:
        return False
    numbers = sum(word[0].isdigit() for word in words)
    return numbers < 0.2 * len(words) and len(set(words)) > 0.3 * len(words)


def prose(pages):
    """The text of each page, or null if it is no prose."""
    from selectolax.lexbor import LexborHTMLParser

    texts = []
    for html in pages.to_pylist():
        tree = LexborHTMLParser(html)
        tree.strip_tags(["script", "style", "nav", "footer"])
        words = tree.body.text().split()
        text = " ".join(words)
        texts.append(text if is_prose(words, text) else None)
    return pa.array(texts, pa.string())


BANDS, ROWS, GRAM = 14, 8, 5
FACTORS = ((2 * np.arange(BANDS * ROWS, dtype=np.uint32) + 1) * 0x9E3779B1).view(np.int32)[:, None]
WEIGHTS = np.array([pow(1_000_003, i, 2**32) for i in range(GRAM)], np.uint32)


def bands(texts):
    signatures = np.empty((len(texts), BANDS * ROWS), np.int32)
    for row, text in enumerate(texts.cast(pa.binary()).to_pylist()):
        words = np.fromiter(map(crc32, text.split(b" ")), np.uint32)
        grams = np.convolve(words, WEIGHTS, "valid").view(np.int32)
        (FACTORS * grams).min(axis=1, out=signatures[row])
    count = len(texts) * BANDS
    values = pa.Array.from_buffers(pa.binary(4 * ROWS), count, [None, pa.py_buffer(signatures)])
    offsets = np.arange(0, count + 1, BANDS, dtype=np.int32)
    return pa.ListArray.from_arrays(offsets, values.cast(pa.binary()))


VISIT = pa.schema([(name, pa.int64()) for name in ["user", "start", "clicks", "paid", "cart"]])


def visits(batches):
    """The batches have clicks in the order of their users and times."""
    current = None
    start = last = clicks = paid = cart = 0
    for batch in batches:
        ended = []
        for user, time, action, cents in zip(*(it.to_pylist() for it in batch.columns)):
            if user != current or time - last > 1800:
                if paid + cart > 0:
                    ended.append((current, start, clicks, paid, cart))
                current, start, clicks, paid, cart = user, time, 0, 0, 0
            clicks += 1
            last = 0 if action == "logout" else time
            if action == "add":
                cart += cents
            elif action == "remove":
                cart = max(0, cart - cents)
            elif action == "pay":
                paid, cart = paid + cart, 0
        if ended:
            yield pa.record_batch(list(zip(*ended)), VISIT)
    if paid + cart > 0:
        yield pa.record_batch([[current], [start], [clicks], [paid], [cart]], VISIT)
