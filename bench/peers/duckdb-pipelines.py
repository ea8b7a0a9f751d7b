"""The pipelines as SQL with functions in Python: duckdb-pipelines.py NAME THREADS OUTPUT

The functions take batches of Arrow. Python runs only one of them at a time.
"""

import sys

import duckdb
import pyarrow as pa

import pipeline_functions as functions

name, threads, output = sys.argv[1:]
db = duckdb.connect(config={"threads": threads, "preserve_insertion_order": False})


def define(function, returns):
    db.create_function(
        function.__name__,
        lambda column: function(column.combine_chunks()),
        ["VARCHAR"],
        returns,
        type="arrow",
        null_handling="special",
    )


def user_agents():
    define(functions.clients, "STRUCT(browser VARCHAR, version VARCHAR, system VARCHAR)")
    return db.sql("""
        SELECT plan, client.browser, client.version, client.system, count(*), sum(bytes)
        FROM (SELECT account, bytes, clients(agent) AS client FROM 'requests.ndjson')
        JOIN 'accounts.csv' ON account = id GROUP BY ALL""")


def html_text():
    define(functions.prose, "VARCHAR")
    # Otherwise the filter would call the function a second time.
    return db.sql("""
        WITH texts AS MATERIALIZED (SELECT url, prose(html) AS text FROM 'pages.ndjson')
        SELECT url, text FROM texts WHERE text IS NOT NULL""")


def minhash():
    define(functions.bands, "BLOB[]")
    return db.sql("""
        SELECT id, text FROM 'documents.ndjson' ANTI JOIN (
            SELECT id FROM (SELECT id, unnest(bands(text)) AS band FROM 'documents.ndjson')
            QUALIFY id > min(id) OVER (PARTITION BY band)
        ) USING (id)""")


def sessions():
    clicks = db.sql("SELECT user, time, action, cents FROM 'clicks.csv' ORDER BY user, time")
    visits = functions.visits(clicks.to_arrow_reader(100_000))
    return db.from_arrow(pa.Table.from_batches(visits, functions.VISIT))


globals()[name.replace("-", "_")]().write_csv(output, sep="\t", header=True)
