/** V8's inspector within this thread, which opens no port. It shows what JavaScript hides. */

import { Session } from "node:inspector";

interface RemoteValue {
  readonly objectId?: string;
  readonly value?: unknown;
  readonly unserializableValue?: string;
}

export interface Property {
  readonly name: string;
  readonly value?: RemoteValue;
}

type Properties = Partial<Record<"internalProperties" | "privateProperties", Property[]>>;

const BOX = "__sheaf_box";

export class Inspector {
  readonly session: Session = new Session();
  /** Passes values between this code and the inspector. */
  readonly #box: { value?: unknown } = {};
  readonly #boxId: string;

  /** Throws if this runtime has no inspector. */
  constructor() {
    this.session.connect();
    Object.defineProperty(globalThis, BOX, { value: this.#box, configurable: true });
    const { result } = this.ask<{ result: RemoteValue }>("Runtime.evaluate", { expression: BOX });
    Reflect.deleteProperty(globalThis, BOX);
    this.#boxId = result.objectId!;
  }

  /** The internal slots and the private fields of an object. */
  propertiesOf(object: object): Property[] {
    this.#box.value = object;
    const { objectId } = this.#inBox("function () { return this.value; }");
    const found = this.ask<Properties>("Runtime.getProperties", { objectId, ownProperties: true });
    return [...(found.internalProperties ?? []), ...(found.privateProperties ?? [])];
  }

  /** The variables around a function, the innermost first, without the global ones. */
  scopesIn(properties: readonly Property[]): Readonly<Record<string, unknown>>[] {
    const remote = properties.find(({ name }) => name === "[[Scopes]]")?.value;
    const listed = (remote ? this.real(remote) : []) as ArrayLike<{
      object: Record<string, unknown>;
    }>;
    return Array.from(listed, ({ object }) => object).filter((scope) => scope !== globalThis);
  }

  real({ objectId, value, unserializableValue }: RemoteValue): unknown {
    const remote = objectId ? { objectId } : unserializableValue && { unserializableValue };
    if (!remote) return value;
    this.#inBox("function (value) { this.value = value; }", [remote]);
    return this.#box.value;
  }

  #inBox(functionDeclaration: string, values: readonly RemoteValue[] = []): RemoteValue {
    const call = { objectId: this.#boxId, functionDeclaration, arguments: values };
    return this.ask<{ result: RemoteValue }>("Runtime.callFunctionOn", call).result;
  }

  /** Within a thread, the inspector answers before `post` returns. */
  ask<Answer>(method: string, params: object): Answer {
    const answers: (Error | object | undefined)[] = [];
    this.session.post(method, params, (error, answer) => answers.push(error ?? answer));
    const [answer = new Error(`The inspector has not answered ${method}.`)] = answers;
    if (answer instanceof Error) throw answer;
    return answer as Answer;
  }
}
