import { runInThisContext } from 'node:vm'

/**
 * Node's own global object. Jest loads modules into a sandbox whose global object, with jsdom, lacks `fetch` and
 * `TextDecoder` and has its own `URL` and `Uint8Array`. The build of the library (scripts/build.mjs) redirects
 * such names to this object, also in bundled packages.
 */
const nodeGlobal: typeof globalThis = runInThisContext('globalThis')

export { nodeGlobal as globalThis }
