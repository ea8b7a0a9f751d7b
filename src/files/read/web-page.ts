/** Recognizes a web page in the place of data, which is what a link that needs a sign-in gives. */

const START_BYTES = 2048;
const PROLOG = /<\?xml[^>]*>|<!--.*?-->/gs;
const PAGE_START = /^\s*<(?:!doctype html|html|head|body|meta|script|title|form)[\s>]/i;

export const PAGE_ADVICE =
  "It may be a sign-in or a preview page: use the link to the raw file, with SHEAF_HTTP_TOKEN if " +
  "it needs a token";

export function isWebPage(head: Buffer): boolean {
  return PAGE_START.test(head.toString("utf8", 0, START_BYTES).replace(PROLOG, ""));
}
