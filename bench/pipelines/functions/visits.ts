/** The visits of a shop's user. A visit ends with a logout, or with a pause of half an hour. */

export interface Click {
  readonly time: number;
  readonly action: string;
  readonly cents: number;
}

/** `clicks` are in the order of their times. Only visits that put something in the cart count. */
export function* visitsOf(user: number, clicks: Iterable<Click>) {
  let visit:
    | { user: number; start: number; clicks: number; paid: number; cart: number }
    | undefined;
  let last = 0;
  for (const { time, action, cents } of clicks) {
    if (visit && time - last > 1800) {
      if (visit.paid + visit.cart > 0) yield visit;
      visit = undefined;
    }
    visit ??= { user, start: time, clicks: 0, paid: 0, cart: 0 };
    visit.clicks++;
    last = action === "logout" ? 0 : time;
    if (action === "add") visit.cart += cents;
    else if (action === "remove") visit.cart = Math.max(0, visit.cart - cents);
    else if (action === "pay") [visit.paid, visit.cart] = [visit.paid + visit.cart, 0];
  }
  if (visit && visit.paid + visit.cart > 0) yield visit;
}
