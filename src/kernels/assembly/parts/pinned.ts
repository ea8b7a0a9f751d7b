/**
 * V8 computes a value where it is used, also in each turn of a loop that does not change it. It
 * never moves a load, so a value that has passed through memory is computed once.
 */

/** The value itself. It overwrites as many bytes at `room`. */
export function pinned<T>(value: T, room: usize): T {
  store<T>(room, value);
  return load<T>(room);
}
