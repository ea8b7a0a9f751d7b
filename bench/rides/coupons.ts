/** The reach and the cost of some coupons. */

import { riders, rides } from "./tables.ts";

const DISCOUNTS: Record<string, number> = { basic: 0.1, plus: 0.2, student: 0.5 };

export default rides
  .leftJoin(riders, "rider", "id")
  .filter(([ride]) => ride.coupon?.startsWith("PROMO1") ?? false)
  .map(([{ coupon, rider, fare }, person]) => ({
    coupon,
    rider,
    cost: fare * (DISCOUNTS[person?.plan ?? ""] ?? 0),
  }))
  .groupBy("coupon")
  .aggregate((of) => ({ people: of.countDistinct("rider"), cost: of.sum("cost") }))
  .sortBy("coupon");
