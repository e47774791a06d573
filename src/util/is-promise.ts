/**
 * Tells a pending result from a finished one. A test for the class would fail if the host program uses Bluebird, or
 * zone.js, which also makes a native promise's `then` return its own class.
 */
export function isPromise(value: unknown): value is Promise<unknown> {
  return typeof (value as Partial<Promise<unknown>> | undefined)?.then === 'function'
}
