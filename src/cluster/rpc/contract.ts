/**
 * A contract: the methods of one service, with the codecs of their messages and the roles that may
 * call them. Both the server and the client's stub are built from it, so they always match.
 */

import type { NodeRole } from "./security/role.ts";
import type { MessageCodec } from "./wire/message-codec.ts";

/** A service as the generated code describes it. */
export interface ServiceDefinition {
  readonly fullName: string;
  readonly methods: Readonly<Record<string, MethodDefinition>>;
}

interface MethodDefinition {
  readonly name: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
}

/** Which sides of a call are streams. */
export type CallKind = "unary" | "server-stream" | "client-stream" | "bidi";

type KindOf<M extends MethodDefinition> = M["requestStream"] extends true
  ? M["responseStream"] extends true
    ? "bidi"
    : "client-stream"
  : M["responseStream"] extends true
    ? "server-stream"
    : "unary";

/** The codecs of a method's messages, and the limits of its calls. */
export interface MethodOptions<Request, Answer> {
  readonly request: MessageCodec<Request>;
  readonly answer: MessageCodec<Answer>;
  /** Who may call it, if that differs from the service's other methods. */
  readonly callers?: Callers;
  /** The time limit for the request, or for the next message of a stream of requests. */
  readonly requestTimeoutMs?: number;
  /** How many answers may wait to be sent before the handler must pause. */
  readonly answersPendingMax?: number;
  /** How long the caller may take to read the next answer. After that, its connection is closed. */
  readonly answerTimeoutMs?: number;
}

/** A method of a contract. */
export interface Method<K extends CallKind = CallKind, Request = unknown, Answer = unknown> {
  readonly kind: K;
  /** The HTTP path: "/sheaf.v1.JobService/SubmitJob". */
  readonly path: string;
  readonly callers: Callers;
  readonly request: MessageCodec<Request>;
  readonly answer: MessageCodec<Answer>;
  readonly requestTimeoutMs: number;
  readonly answersPendingMax: number;
  readonly answerTimeoutMs: number;
}

/** Who may call: peers with one of these roles, or anyone. */
export type Callers = readonly NodeRole[] | "anyone";

// The codecs of a contract have many types. Each method keeps its own type.
// biome-ignore lint/suspicious/noExplicitAny: a bound on a generic parameter
type AnyOptions = MethodOptions<any, any>;
// biome-ignore lint/suspicious/noExplicitAny: likewise
export type AnyMethod = Method<CallKind, any, any>;

export interface Contract {
  readonly service: string;
  readonly methods: Readonly<Record<string, AnyMethod>>;
}

type Methods<
  Definition extends ServiceDefinition,
  Options extends Record<keyof Definition["methods"], AnyOptions>,
> = {
  readonly [Name in keyof Definition["methods"]]: Options[Name] extends MethodOptions<
    infer Request,
    infer Answer
  >
    ? Method<KindOf<Definition["methods"][Name]>, Request, Answer>
    : never;
};

const REQUEST_TIMEOUT_MS = 10_000;
const ANSWERS_PENDING_MAX = 16;
const ANSWER_TIMEOUT_MS = 60_000;

/** Makes a contract from a generated definition. Each of its methods needs its codecs. */
export function contract<
  const Definition extends ServiceDefinition,
  Options extends Record<keyof Definition["methods"], AnyOptions>,
>(
  definition: Definition,
  callers: Callers,
  options: Options,
): { readonly service: string; readonly methods: Methods<Definition, Options> } {
  const methods: Record<string, AnyMethod> = {};
  for (const [key, method] of Object.entries(definition.methods)) {
    methods[key] = {
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      answersPendingMax: ANSWERS_PENDING_MAX,
      answerTimeoutMs: ANSWER_TIMEOUT_MS,
      callers,
      ...options[key as keyof Options],
      kind: kindOf(method),
      path: `/${definition.fullName}/${method.name}`,
    };
  }
  return { service: definition.fullName, methods: methods as Methods<Definition, Options> };
}

function kindOf({ requestStream, responseStream }: MethodDefinition): CallKind {
  if (requestStream) return responseStream ? "bidi" : "client-stream";
  return responseStream ? "server-stream" : "unary";
}
