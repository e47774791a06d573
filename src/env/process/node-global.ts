// webpack rewrites calls of `createRequire` if it is imported by name.
import Module from 'node:module'
import { runInThisContext } from 'node:vm'

/**
 * Node's own global object. Jest loads modules into a sandbox whose global object, with jsdom, lacks `fetch` and
 * `TextDecoder` and has its own `URL` and `Uint8Array`. The build (`scripts/build/chunks.mjs`) redirects such names
 * to this object, also in bundled packages.
 */
export const nodeGlobal: typeof globalThis = runInThisContext('globalThis')

/** Loads a built-in module. On Node 20.16 and later, this bypasses a test runner's `require` and its mocks. */
export const requireBuiltin = <T>(id: string): T =>
  (nodeGlobal.process.getBuiltinModule?.(id) ?? Module.createRequire(process.execPath)(id)) as T
