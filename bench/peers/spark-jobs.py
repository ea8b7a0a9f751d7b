"""The benchmark's cases as Spark jobs, one a process: spark-jobs.py CASE SLOTS SCRATCH OUT ARGS...

They use DataFrames, which run inside the JVM: the RDD forms ship every word to Python and back, and
are an order of magnitude slower. OUT becomes a folder of part files, in order where order matters.
"""

import json
import re
import sys
import time
from pathlib import Path

from pyspark.sql import SparkSession, Window, functions as f


def word_count(spark, out, source):
    words = lines(spark, source).select(f.explode(f.split("value", " ")).alias("word"))
    words.groupBy("word").count().write.csv(out, sep="\t", quote="")


def sort_lines(spark, out, source):
    lines(spark, source).orderBy("value").write.text(out)


def grep(spark, out, source, pattern):
    lines(spark, source).where(f.col("value").rlike(pattern)).write.text(out)


def inverted_index(spark, out, source):
    # `distinct` first: `collect_set` of this many words falls back to sorting, and takes longer.
    named = spark.read.text(source).select("value", f.col("_metadata.file_name").alias("file"))
    words = named.select(f.explode(f.split("value", " ")).alias("word"), "file").distinct()
    files = f.array_join(f.sort_array(f.collect_list("file")), ",")
    words.groupBy("word").agg(files.alias("files")).select(
        f.concat_ws("\t", "word", "files").alias("value")
    ).write.text(out)


def user_agents(spark, out):
    import pipeline_functions as functions

    clients = f.arrow_udf(functions.clients, "browser string, version string, system string")
    requests = spark.read.json("requests.ndjson", "account int, bytes long, agent string")
    accounts = spark.read.csv("accounts.csv", "id int, name string, plan string", header=True)
    joined = requests.join(f.broadcast(accounts), f.col("account") == f.col("id"))
    parsed = joined.select("plan", "bytes", clients("agent").alias("client"))
    groups = parsed.groupBy("plan", "client.browser", "client.version", "client.system")
    write_table(groups.agg(f.count("*"), f.sum("bytes")), out)


def html_text(spark, out):
    import pipeline_functions as functions

    # Otherwise the filter would call the function a second time.
    prose = f.arrow_udf(functions.prose, "string").asNondeterministic()
    pages = spark.read.json("pages.ndjson", "url string, html string")
    write_table(pages.select("url", prose("html").alias("text")).dropna(), out)


def minhash(spark, out):
    import pipeline_functions as functions

    bands = f.arrow_udf(functions.bands, "array<binary>").asNondeterministic()
    documents = spark.read.json("documents.ndjson", "id int, text string")
    banded = documents.select("id", bands("text").alias("bands"))
    banded = banded.select("id", f.explode("bands").alias("band"))
    first = f.min("id").over(Window.partitionBy("band"))
    copies = banded.select("id", first.alias("first")).where("id > first").select("id")
    write_table(documents.join(f.broadcast(copies), "id", "anti"), out)


def sessions(spark, out):
    import pipeline_functions as functions

    clicks = spark.read.csv("clicks.csv", "user int, time int, action string, cents int", header=True)
    ordered = clicks.repartition("user").sortWithinPartitions("user", "time")
    columns = "user long, start long, clicks long, paid long, cart long"
    write_table(ordered.mapInArrow(functions.visits, columns), out)


# From DuckDB's dialect. Spark would round averages and quotients of decimals to six places.
DIALECT = [
    (r"'(\w+)\.parquet'", r"\1"),
    (r"\(\s*from ", "(select * from "),
    (r"(\w+)\[:(\d+)\]", r"left(\1, \2)"),
    (r"avg\((\w+)\)", r"avg(double(\1))"),
    (r"\) / ", ") * 1D / "),
]


def queries(spark, out, listed):
    """Writes JSON with the time and the rows of each query. Neither start nor warm-up counts."""
    # Adaptive execution merges small partitions.
    spark.conf.set("spark.sql.shuffle.partitions", 8 * spark.sparkContext.defaultParallelism)
    for path in Path().glob("*.parquet"):
        spark.read.parquet(str(path.resolve())).createTempView(path.stem)
    results = {}
    listed = json.loads(listed)
    for query in [listed[0], *listed]:
        select = query["select"]
        for pattern, replacement in DIALECT:
            select = re.sub(pattern, replacement, select)
        start = time.perf_counter()
        frame = spark.sql(select)
        rows = frame.collect()
        wall = time.perf_counter() - start
        lines = [["" if cell is None else str(cell) for cell in row] for row in [frame.columns, *rows]]
        table = "".join("\t".join(line) + "\n" for line in lines)
        results[query["id"]] = {"wallS": wall, "table": table}
    Path(out).write_text(json.dumps(results))


def write_table(rows, out):
    rows.write.csv(out, sep="\t", header=True)


def lines(spark, source):
    return spark.read.text(source)


CASES = {
    "word-count": word_count,
    "sort-lines": sort_lines,
    "grep": grep,
    "inverted-index": inverted_index,
    "user-agents": user_agents,
    "html-text": html_text,
    "minhash": minhash,
    "sessions": sessions,
    "queries": queries,
}


def main():
    case, slots, scratch, out, *args = sys.argv[1:]
    spark = (
        SparkSession.builder.master(f"local[{slots}]")
        .config("spark.driver.memory", "4g")
        .config("spark.local.dir", scratch)
        .config("spark.ui.enabled", "false")
        .config("spark.sql.shuffle.partitions", slots)
        .getOrCreate()
    )
    CASES[case](spark, out, *args)
    spark.stop()


main()
