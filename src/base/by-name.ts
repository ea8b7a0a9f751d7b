/**
 * Objects whose field names are chosen by users. A plain object is unsafe for them: it inherits
 * fields such as `constructor`, and `__proto__` is not an ordinary field. An object without a
 * prototype is unsafe too: programs call its `hasOwnProperty`, and turn it into text.
 */

const OBJECT = Object.prototype;

/** The prototype of these objects. It is not enumerable, so it is never listed or copied. */
const PROTOTYPE = Object.create(null, {
  hasOwnProperty: { value: OBJECT.hasOwnProperty },
  isPrototypeOf: { value: OBJECT.isPrototypeOf },
  propertyIsEnumerable: { value: OBJECT.propertyIsEnumerable },
  // Converts to the same string as a plain object.
  [Symbol.toPrimitive]: { value: () => "[object Object]" },
  // `console.log` shows a plain object, without the name of this prototype.
  [Symbol.for("nodejs.util.inspect.custom")]: {
    value(this: object) {
      return { ...this };
    },
  },
}) as object;

/**
 * Copies the fields to an object that inherits no names except the three methods of `PROTOTYPE`. If
 * a field may have one of these three names, test for it with `Object.hasOwn`.
 */
export function byName<T>(fields: Readonly<Record<string, T>>): Readonly<Record<string, T>> {
  // `Object.assign` would refuse a field called `hasOwnProperty`.
  return { __proto__: PROTOTYPE, ...fields } as unknown as Readonly<Record<string, T>>;
}
