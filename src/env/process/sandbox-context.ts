import { type Context, isContext } from 'node:vm'

const PROBE = '__samsaContext'

/**
 * Returns the `vm` context in which a test runner such as Jest runs this module, or undefined if it is unknown.
 * Node has no API for that, but passes the context's object as the receiver to a getter of its global object.
 */
export function findSandboxContext(): Context | undefined {
  let receiver: object = {}
  Reflect.defineProperty(globalThis, PROBE, {
    configurable: true,
    get() {
      receiver = this
    },
  })
  Reflect.get(globalThis, PROBE)
  Reflect.deleteProperty(globalThis, PROBE)
  return isContext(receiver) ? receiver : undefined
}
