import { type Context, isContext } from 'node:vm'

const PROBE = '__samsaContext'

/**
 * Returns the `vm` context of a global object, such as that of a Jest test, or undefined if it is unknown.
 * Node has no API for that, but passes the context's object as the receiver to a getter of its global object.
 */
export function findSandboxContext(global: object): Context | undefined {
  let receiver: object = {}
  Reflect.defineProperty(global, PROBE, {
    configurable: true,
    get() {
      receiver = this
    },
  })
  Reflect.get(global, PROBE)
  Reflect.deleteProperty(global, PROBE)
  return isContext(receiver) ? receiver : undefined
}
