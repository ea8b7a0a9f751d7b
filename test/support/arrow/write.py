"""Writes the Arrow files in this folder with pyarrow and polars: python write.py"""

from datetime import date
from decimal import Decimal

import polars as pl
import pyarrow as pa

table = pa.table({
    "id": pa.array([1, 2**62, None]),
    "view": pa.array(["longer than twelve bytes " * 9, None, "é"], pa.string_view()),
    "price": pa.array([Decimal("12.30"), Decimal("-0.01"), None], pa.decimal128(12, 2)),
    "day": pa.array([date(2024, 1, 2), None, date(1900, 1, 1)]),
    "at": pa.array([1700000000123456, -1, None], pa.timestamp("us", "Europe/Berlin")),
    "second": pa.array([1, None, -5], pa.timestamp("s")),
    "tags": pa.array([["x", None], None, ["y"]], pa.list_(pa.dictionary(pa.int8(), pa.string()))),
    "point": pa.array([{"x": 1.5}, None, {"x": None}]),
    "counts": pa.array([[("a", 1)], [], None], pa.map_(pa.string(), pa.int32())),
})
for name, new, codec in [("lz4.arrow", pa.ipc.new_file, "lz4"), ("zstd.arrows", pa.ipc.new_stream, "zstd")]:
    with new(name, table.schema, options=pa.ipc.IpcWriteOptions(compression=codec)) as writer:
        writer.write_table(table, max_chunksize=2)

pl.DataFrame({"kind": pl.Series(["b", None, "a"], dtype=pl.Categorical)}).write_ipc("polars.arrow")
