/** The documents that share no band of their MinHash with an earlier one. */

import { from, ndjson } from "sheaf";
import { bandsOf } from "./functions/minhash.ts";

const documents = from(ndjson({ columns: { id: "int", text: "string" } }), {
  path: "documents.ndjson",
});

const copies = documents
  .flatMap(({ id, text }) => bandsOf(text).map((band) => ({ band, id })))
  .groupBy("band")
  .sortBy("id")
  .flatMap((_band, similar) => [...similar].slice(1));

export default documents.antiJoin(copies, "id", "id");
