// Preloaded in each thread of a run: appends the size of each batch to the file BATCH_LOG.
const { appendFileSync } = require("node:fs");
const { channel } = require("node:diagnostics_channel");

// The export keeps the channel from being collected.
module.exports = channel("sheaf:fast-path");
module.exports.subscribe(({ path, rows }) => {
  if (path === "batch") appendFileSync(process.env.BATCH_LOG, `${rows}\n`);
});
