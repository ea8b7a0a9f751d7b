/** The objects of JavaScript and Node that every thread has, and the code that names each. */

import { builtinModules } from "node:module";
import { runInNewContext } from "node:vm";
import { classOfValue } from "../query/expressions/temporal-members.ts";

/** `path` follows the default export of `module`, or else begins with a global. */
export interface PlatformName {
  readonly module?: string;
  readonly path: string;
  /** Whether the process can configure it, as with a proxy for `fetch`. A thread would not see that. */
  readonly isConfigurable: boolean;
}

const NODE_GLOBALS = [
  ...["process", "performance", "crypto", "Buffer", "URL", "URLSearchParams", "structuredClone"],
  ...["TextEncoder", "TextDecoder", "AbortController", "AbortSignal", "atob", "btoa", "fetch"],
  ...["setTimeout", "clearTimeout", "setImmediate", "queueMicrotask"],
];
const SAME_IN_THREADS = [
  ...["assert", "buffer", "child_process", "crypto", "fs", "os", "path", "perf_hooks", "url"],
  ...["querystring", "readline", "stream", "string_decoder", "timers", "util", "zlib"],
  "worker_threads",
];

export function isObject(value: unknown): value is object {
  return Object(value) === value;
}

/** A function in this table may still be a replacement that the program has put there. */
export function platformNames(): Map<unknown, PlatformName> {
  const names = new Map<unknown, PlatformName>();
  const add = (value: unknown, name: PlatformName): void => {
    if (isObject(value) && !names.has(value)) names.set(value, name);
  };
  const standard = runInNewContext("Object.getOwnPropertyNames(globalThis)") as string[];
  for (const path of [...standard, ...NODE_GLOBALS])
    if (path !== "globalThis")
      add(Reflect.get(globalThis, path), { path, isConfigurable: path === "fetch" });
  add(process.env, { path: "process.env", isConfigurable: false });
  const { moduleLoadList = [] } = process as { moduleLoadList?: string[] };
  for (const module of builtinModules) {
    if (module.startsWith("_") || !moduleLoadList.includes(`NativeModule ${module}`)) continue;
    const isConfigurable = !SAME_IN_THREADS.includes(module.replace(/\/.*/, ""));
    add(process.getBuiltinModule(module), { module: `node:${module}`, path: "", isConfigurable });
  }
  // The loop also visits what it adds.
  for (const [owner, name] of names) {
    if (name.path.split(".").length > 2) continue;
    for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
      if (/^\w+$/.test(key) && (typeof value === "function" || key === "prototype"))
        add(value, { ...name, path: `${name.path}.${key}` });
    }
  }
  return names;
}

const INTL = [
  "Collator",
  "NumberFormat",
  "PluralRules",
  "Segmenter",
  "ListFormat",
  "DateTimeFormat",
] as const;

/** The code for a built-in object that its options define; undefined for any other object. */
export function codeFromOptions(value: object): string | undefined {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === TextEncoder.prototype) return "new TextEncoder()";
  if (prototype === TextDecoder.prototype) {
    const { encoding, fatal, ignoreBOM } = value as InstanceType<typeof TextDecoder>;
    return `new TextDecoder(${JSON.stringify(encoding)}, ${JSON.stringify({ fatal, ignoreBOM })})`;
  }
  const name = INTL.find((each) => Intl[each].prototype === prototype);
  if (name === undefined) return codeOfTemporal(value);
  const { locale, ...options } = (value as Intl.Collator).resolvedOptions();
  if (
    value instanceof Intl.DateTimeFormat &&
    !hasSamePattern(value, new Intl.DateTimeFormat(locale, options as object))
  )
    return undefined;
  return `new Intl.${name}(${JSON.stringify(locale)}, ${JSON.stringify(options)})`;
}

const DURATION_UNITS =
  "years months weeks days hours minutes seconds milliseconds microseconds nanoseconds";

function codeOfTemporal(value: object): string | undefined {
  const name = classOfValue(value);
  if (name === undefined) return undefined;
  // The text of a duration has 1,500 milliseconds as 1.5 seconds.
  if (name === "Duration")
    return `new Temporal.Duration(${DURATION_UNITS.split(" ").map((it) => Reflect.get(value, it))})`;
  const text = String(value);
  const isWhole = (value as Temporal.Instant).equals(text);
  return isWhole ? `Temporal.${name}.from(${JSON.stringify(text)})` : undefined;
}

/** The resolved options of a date format may select another pattern than the original ones. */
function hasSamePattern(one: Intl.DateTimeFormat, other: Intl.DateTimeFormat): boolean {
  const times = Array.from({ length: 24 }, (_, hour) => Date.UTC(2001, hour, 2, hour, 4, 5, 6));
  return times.every((time) => one.format(time) === other.format(time));
}
