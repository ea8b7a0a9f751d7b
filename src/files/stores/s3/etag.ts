/**
 * Handles the different forms of ETags. RFC 9110 puts them in quotes, but some endpoints omit the
 * quotes in lists of objects (NetApp ONTAP), and some accept conditions only without them
 * (DigitalOcean Spaces).
 */

/** Whether two ETags are the same, with or without quotes. */
export function isSameEtag(one: string, other: string): boolean {
  return bare(one) === bare(other);
}

/**
 * Sends a request on the condition that the object still has this ETag. The ETag is sent with
 * quotes first. If `isFormRefused` finds that the endpoint refused only the quotes, it is sent
 * again without them. With an empty ETag, from an endpoint that reports none, the request has no
 * condition.
 */
export async function ifMatch<T>(
  etag: string,
  isFormRefused: (thrown: unknown) => boolean | Promise<boolean>,
  send: (condition: { IfMatch?: string }) => Promise<T>,
): Promise<T> {
  if (etag === "") return await send({});
  try {
    return await send({ IfMatch: `"${bare(etag)}"` });
  } catch (thrown) {
    if (!(await isFormRefused(thrown))) throw thrown;
    return await send({ IfMatch: bare(etag) });
  }
}

/**
 * The ETag without its quotes, and without the mark of a weak ETag, which compressing proxies add.
 */
function bare(etag: string): string {
  return etag.replace(/^W\//, "").replace(/^"(.*)"$/, "$1");
}
