/** A scan of four columns and a filter: TPC-H query 6. */

export { default } from "../tpch/q6.ts";
