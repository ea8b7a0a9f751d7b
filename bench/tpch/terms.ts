/** The helpers that several queries share. */

export function revenue(item: { l_extendedprice: number; l_discount: number }): number {
  return item.l_extendedprice * (1 - item.l_discount);
}

export function isLate(item: { l_commitdate: Date; l_receiptdate: Date }): boolean {
  return item.l_receiptdate > item.l_commitdate;
}
