/** Tells what a job's module has added to the global objects from what Node has put there. */

/** These have only native methods, and no data that is enumerable. A literal can reach them. */
const OF_LANGUAGE: readonly object[] = [
  ...[Math, JSON, Object, Function, Array, String, Number, BigInt, Boolean, Date, RegExp, Map, Set],
  Object.getPrototypeOf(Uint8Array),
];

function sourceOf({ get, value }: PropertyDescriptor): string | undefined {
  const part: unknown = get ?? value;
  return typeof part === "function" ? Function.prototype.toString.call(part) : undefined;
}

/** The global variable of this name, unless it is one of Node's. `code` is the bundle. */
export function ownGlobal(name: string, code: string): PropertyDescriptor | undefined {
  const parts = Object.getOwnPropertyDescriptor(globalThis, name);
  if (parts === undefined || (parts.enumerable && parts.get === undefined)) return parts;
  const source = sourceOf(parts);
  if (source !== undefined) return code.includes(source) ? parts : undefined;
  // An object such as `Math` has a tag.
  return Object.hasOwn(Object(parts.value), Symbol.toStringTag) ? undefined : parts;
}

/** What has been added to the built-in classes and objects, or has replaced their methods. */
export function patches(code: string): unknown[] {
  const isWritten = (parts: PropertyDescriptor) => sourceOf(parts)?.endsWith("code] }") === false;
  const isAdded = (parts: PropertyDescriptor) => parts.enumerable === true || isWritten(parts);
  // Node's own classes have methods in JavaScript.
  const isOfJob = (parts: PropertyDescriptor) =>
    isWritten(parts) && code.includes(sourceOf(parts)!);
  const named = Object.entries(Object.getOwnPropertyDescriptors(globalThis)).filter(
    ([name, { enumerable }]) => !enumerable && name !== "globalThis" && code.includes(name),
  );
  return [
    ...OF_LANGUAGE.flatMap((owner, index) => propertiesOf(index, owner, isAdded)),
    ...named.flatMap(([name, { value }]) =>
      propertiesOf(name, name === "Buffer" ? Buffer : value, isOfJob),
    ),
  ];
}

/** Those of a class and of its prototype. */
function propertiesOf(
  label: string | number,
  owner: unknown,
  counts: (parts: PropertyDescriptor) => boolean,
): unknown[] {
  return [owner, Object(owner).prototype].flatMap((holder: unknown, index) =>
    Reflect.ownKeys(Object(holder)).flatMap((name) => {
      const parts = Object.getOwnPropertyDescriptor(holder, name)!;
      return counts(parts) ? [[label, index, name, parts]] : [];
    }),
  );
}

/** Tells built-in functions of one name apart, such as `isNaN` and `Number.isNaN`. */
export function builtinName(f: object): string | undefined {
  const { name } = f as { name: string };
  const holders = [
    globalThis,
    ...OF_LANGUAGE.flatMap((owner) => [owner, Object(owner).prototype ?? {}]),
  ];
  const index = holders.findIndex(
    (holder) => Object.getOwnPropertyDescriptor(holder, name)?.value === f,
  );
  return index === -1 ? undefined : `${index}.${name}`;
}
