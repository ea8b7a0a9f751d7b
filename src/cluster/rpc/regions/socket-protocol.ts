/**
 * The protocol of a *region socket*: a connection to a worker's port that carries nothing but
 * regions. Like the shuffle ports of Hadoop and Spark, it exists because RPC takes several times as
 * much CPU time for each byte and for each call.
 *
 *     client   [greeting] [u32 length][FetchRegionRequest] ... the next request ...
 *     server   [greeting] [the bytes of all requested regions] ...
 *
 * It has no errors: a server that cannot send everything closes the connection. The client then
 * calls `RegionService.FetchRegion`, which sends the regions or says why it cannot. It does the same
 * if the other worker's version has no region sockets.
 */

/** The name of the protocol in the TLS handshake (ALPN). */
export const REGION_PROTOCOL = "sheaf-regions/1";
/** Without TLS, its first byte tells the protocol from HTTP/2, which begins with "PRI". */
export const GREETING: Buffer = Buffer.from(`${REGION_PROTOCOL}\n`);
/** The size of a request's length, which is little-endian. */
export const LENGTH_BYTES = 4;
/** Enough for a request with the maximum number of regions. */
export const REQUEST_BYTES_MAX = 512 * 1024;
