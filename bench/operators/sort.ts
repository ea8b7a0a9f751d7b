/** A sort of two integers. Its time includes writing them. */

import { items } from "../tpch/tables.ts";

export default items.select("l_partkey", "l_orderkey").sortBy("l_partkey", "l_orderkey");
