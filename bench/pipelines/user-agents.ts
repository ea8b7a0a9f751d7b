/** The traffic of each browser, for each plan that accounts have. */

import { csv, from, ndjson } from "sheaf";
import { clientOf } from "./functions/agents.ts";

const requests = from(ndjson({ columns: { account: "int", bytes: "int", agent: "string" } }), {
  path: "requests.ndjson",
});
const accounts = from(csv({ columns: { id: "int", plan: "string" } }), { path: "accounts.csv" });

export default requests
  .map(({ account, bytes, agent }) => ({ account, bytes, client: clientOf(agent) }))
  .join(accounts, "account", "id")
  .groupBy(([{ client }, { plan }]) => ({ plan, ...client }))
  .aggregate((of) => ({ requests: of.count(), bytes: of.sum(([request]) => request.bytes) }));
