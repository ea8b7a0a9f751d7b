/**
 * Makes the client of a service contract: its methods return promises and async iterables. Every
 * unary call has a deadline, every call can be aborted, and errors are thrown as `SheafError`.
 */

import type {
  ClientDuplexStream,
  ClientReadableStream,
  ClientWritableStream,
  CallOptions as GrpcCallOptions,
} from "@grpc/grpc-js";
import { usage } from "../../../base/error.ts";
import type { AnyMethod, Contract, Method } from "../contract.ts";
import { deserializer, messageOrThrow, type Received, serializer } from "../message-bytes.ts";
import { errorOf } from "../status.ts";
import type { Channel } from "./channel.ts";

/** The options of a call. */
export interface RpcOptions {
  readonly signal?: AbortSignal;
  /** The time limit of the whole call. Unary calls have a limit of 10 s by default. */
  readonly deadlineMs?: number;
}

/** How one method is called. */
export type Caller<M> =
  M extends Method<infer Kind, infer Request, infer Answer>
    ? {
        unary: (request: Request, options?: RpcOptions) => Promise<Answer>;
        "server-stream": (request: Request, options?: RpcOptions) => AsyncGenerator<Answer>;
        "client-stream": (
          requests: AsyncIterable<Request>,
          options?: RpcOptions,
        ) => Promise<Answer>;
        bidi: (requests: AsyncIterable<Request>, options?: RpcOptions) => AsyncGenerator<Answer>;
      }[Kind]
    : never;

/** The methods of a contract. */
export type Stub<C extends Contract> = {
  readonly [Name in keyof C["methods"]]: Caller<C["methods"][Name]>;
};

export const UNARY_DEADLINE_MS = 10_000;

/** Makes the stub of a contract on a channel. */
export function stub<C extends Contract>(contract: C, channel: Channel): Stub<C> {
  const callers = Object.entries(contract.methods).map(([name, method]) => [
    name,
    (request: never, options?: RpcOptions) => CALLS[method.kind](method, channel, request, options),
  ]);
  return Object.fromEntries(callers) as Stub<C>;
}

const CALLS = {
  unary: callUnary,
  "client-stream": callClientStream,
  "server-stream": callServerStream,
  bidi: callBidi,
};

type Settle = (error: unknown, answer?: Received<unknown>) => void;

function callUnary(
  method: AnyMethod,
  channel: Channel,
  request: unknown,
  options: RpcOptions = {},
): Promise<unknown> {
  const deadlineMs = options.deadlineMs ?? UNARY_DEADLINE_MS;
  return answerOf(channel, options.signal, (settle) =>
    channel.client.makeUnaryRequest(
      method.path,
      serializer(method.request),
      deserializer(method.answer),
      request,
      channel.metadata(),
      grpcOptions({ deadlineMs }),
      settle,
    ),
  );
}

function callClientStream(
  method: AnyMethod,
  channel: Channel,
  requests: AsyncIterable<unknown>,
  options: RpcOptions = {},
): Promise<unknown> {
  return answerOf(channel, options.signal, (settle) => {
    const stream = channel.client.makeClientStreamRequest(
      method.path,
      serializer(method.request),
      deserializer(method.answer),
      channel.metadata(),
      grpcOptions(options),
      settle,
    );
    sendAll(stream, requests).catch((thrown: unknown) => {
      stream.cancel();
      // The first error counts. The status of the cancelled call is ignored.
      settle(thrown);
    });
    return stream;
  });
}

/** Starts a call with `start`, and returns its only answer. */
function answerOf(
  channel: Channel,
  signal: AbortSignal | undefined,
  start: (settle: Settle) => { cancel(): void },
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const abort = () => {
      call.cancel();
      settle(signal?.reason);
    };
    const settle: Settle = (error, answer) => {
      signal?.removeEventListener("abort", abort);
      if (answer === undefined) reject(errorOf(error, channel.peer));
      else if ("error" in answer) reject(answer.error);
      else resolve(answer.message);
    };
    const call = start(settle);
    signal?.addEventListener("abort", abort, { once: true });
  });
}

async function* callServerStream(
  method: AnyMethod,
  channel: Channel,
  request: unknown,
  options: RpcOptions = {},
): AsyncGenerator<unknown> {
  options.signal?.throwIfAborted();
  const stream = channel.client.makeServerStreamRequest(
    method.path,
    serializer(method.request),
    deserializer(method.answer),
    request,
    channel.metadata(),
    grpcOptions(options),
  );
  yield* answersOf(stream, channel, options.signal);
}

async function* callBidi(
  method: AnyMethod,
  channel: Channel,
  requests: AsyncIterable<unknown>,
  options: RpcOptions = {},
): AsyncGenerator<unknown> {
  options.signal?.throwIfAborted();
  const stream = channel.client.makeBidiStreamRequest(
    method.path,
    serializer(method.request),
    deserializer(method.answer),
    channel.metadata(),
    grpcOptions(options),
  );
  sendAll(stream, requests).catch((thrown: unknown) => {
    stream.cancel();
    stream.destroy(thrown instanceof Error ? thrown : new Error(String(thrown)));
  });
  yield* answersOf(stream, channel, options.signal);
}

type Answers = ClientReadableStream<unknown> | ClientDuplexStream<unknown, unknown>;

/** Leaving the loop early cancels the call. */
async function* answersOf(
  stream: Answers,
  channel: Channel,
  signal: AbortSignal | undefined,
): AsyncGenerator<unknown> {
  const abort = () => stream.cancel();
  signal?.addEventListener("abort", abort, { once: true });
  try {
    for await (const received of stream) yield messageOrThrow(received as Received<unknown>);
  } catch (thrown) {
    signal?.throwIfAborted();
    throw errorOf(thrown, channel.peer);
  } finally {
    signal?.removeEventListener("abort", abort);
    stream.cancel();
    // A cancelled call still emits its status as an error, which nothing else handles.
    stream.on("error", () => {});
  }
}

/**
 * Sends requests as fast as the other side reads them. When the call has ended, this stops reading
 * `requests` at the next message. If `requests` is still waiting for a message, the caller must end
 * it.
 */
async function sendAll(
  stream: ClientWritableStream<unknown> | ClientDuplexStream<unknown, unknown>,
  requests: AsyncIterable<unknown>,
): Promise<void> {
  const state = { hasEnded: false };
  let wake = (): void => {};
  stream.once("status", () => {
    state.hasEnded = true;
    wake();
  });
  stream.on("drain", () => wake());
  for await (const request of requests) {
    if (state.hasEnded) return;
    if (stream.write(request)) continue;
    await new Promise<void>((resolve) => {
      wake = resolve;
    });
  }
  stream.end();
}

function grpcOptions({ deadlineMs }: RpcOptions): GrpcCallOptions {
  if (deadlineMs === undefined) return {};
  if (!(deadlineMs > 0)) throw usage(`A deadline must be more than 0 ms, not ${deadlineMs}.`);
  return { deadline: Date.now() + deadlineMs };
}
