/**
 * A `createHash` for the digest of one string, as in pseudonyms and surrogate keys. A real `Hash`
 * has a native object, which takes twice as long to make and to collect as `crypto.hash` runs.
 *
 * What always holds: any other use first turns the object into the real one.
 */

import type * as Crypto from "node:crypto";

type CreateHash = typeof Crypto.createHash;

const ALGORITHMS = ["md5", "sha1", "sha256", "sha512"];
const ENCODINGS = new Set<unknown>(["hex", "base64", "base64url"]);

/** Undefined if this Node keeps the state of a `Hash` where it cannot be copied. */
export function quickCreateHash({ createHash, hash }: typeof Crypto): CreateHash | undefined {
  const sample = createHash("sha256");
  const standard = Object.getPrototypeOf(sample) as Crypto.Hash;

  class Hash {
    readonly #algorithm: string;
    #text: string | undefined;
    #state: "open" | "digested" | "real" = "open";

    constructor(algorithm: string) {
      this.#algorithm = algorithm;
    }

    update(data: unknown, encoding?: unknown): unknown {
      const isText = typeof data === "string" && (encoding === undefined || encoding === "utf8");
      if (!isText || this.#state !== "open" || this.#text !== undefined)
        return Reflect.apply(standard.update, this, [data, encoding]);
      this.#text = data;
      return this;
    }

    digest(encoding?: unknown): unknown {
      if (this.#state !== "open" || !ENCODINGS.has(encoding))
        return Reflect.apply(standard.digest, this, [encoding]);
      this.#state = "digested";
      return hash(this.#algorithm, this.#text ?? "", encoding as "hex");
    }

    #madeReal(): object {
      if (this.#state === "real") return this;
      const real = createHash(this.#algorithm).update(this.#text ?? "");
      if (this.#state === "digested") real.digest();
      this.#state = "real";
      return Object.defineProperties(this, Object.getOwnPropertyDescriptors(real));
    }

    static {
      Object.setPrototypeOf(Hash.prototype, standard);
      Reflect.deleteProperty(Hash.prototype, "constructor");
      for (const key of Reflect.ownKeys(sample))
        Object.defineProperty(Hash.prototype, key, {
          get(this: Hash) {
            return Reflect.get(this.#madeReal(), key);
          },
          set(this: Hash, value) {
            Reflect.set(this.#madeReal(), key, value);
          },
        });
    }
  }

  const lazy = (algorithm: string) => new Hash(algorithm) as unknown as Crypto.Hash;
  const works = (algorithm: string): boolean => {
    try {
      return lazy(algorithm).update("a").copy().digest("hex") === hash(algorithm, "a");
    } catch {
      return false;
    }
  };
  const known = new Set(ALGORITHMS.filter(works));
  if (known.size === 0) return undefined;
  return (algorithm, options) =>
    options === undefined && known.has(algorithm)
      ? lazy(algorithm)
      : createHash(algorithm, options);
}
