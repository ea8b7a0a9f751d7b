/** The text of those pages that are prose. */

import { from, ndjson } from "sheaf";
import { isProse, textOf } from "./functions/html.ts";

export default from(ndjson({ columns: { url: "string", html: "string" } }), {
  path: "pages.ndjson",
})
  .map(({ url, html }) => ({ url, text: textOf(html) }))
  .filter(({ text }) => isProse(text));
