/** A sum for each of seven strings. */

import { items } from "../tpch/tables.ts";

export default items.groupBy("l_shipmode").aggregate((of) => ({ quantity: of.sum("l_quantity") }));
