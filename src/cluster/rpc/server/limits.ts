/**
 * The limits of a server. They bound what one peer can use, so that a hostile peer cannot keep the
 * server from answering others.
 */

export interface ServerLimits {
  /** The total number of connections. */
  readonly connectionsMax: number;
  /**
   * Connections whose peer has neither shown a valid certificate nor made an allowed call. When
   * there are this many, a new connection closes the oldest of them, so that idle peers cannot lock
   * others out.
   */
  readonly unauthenticatedMax: number;
  /**
   * How long an unauthenticated peer may take to make a call, including the TLS handshake, or to
   * make the next call.
   */
  readonly unauthenticatedMs: number;
  /** Calls at once on one connection. */
  readonly streamsMax: number;
  /** A connection without a call is closed after this time. */
  readonly idleMs: number;
  /** A keepalive ping is sent if no byte has arrived from the peer for this time. */
  readonly keepaliveMs: number;
  /** The time limit for the answer to a keepalive ping. */
  readonly keepaliveTimeoutMs: number;
  /** The size limit of one message. */
  readonly messageBytesMax: number;
}

export const SERVER_LIMITS: Omit<ServerLimits, "messageBytesMax"> = {
  connectionsMax: 12_000,
  unauthenticatedMax: 512,
  unauthenticatedMs: 10_000,
  streamsMax: 256,
  idleMs: 30 * 60_000,
  keepaliveMs: 20_000,
  keepaliveTimeoutMs: 10_000,
};
