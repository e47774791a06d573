// The Node version that samsa requires. The command and the library bundle this module, and old Node must parse it.

/** `engines` in package.json repeats these. Node 26.14 added `zlib.crc32c`. */
const MAJOR = 26
const MINOR = 14

/** esbuild's target. */
export const NODE_TARGET = `node${MAJOR}`
/** esbuild's target for the entry points, which old Node must parse in order to reach the check. */
export const ENTRY_TARGET = 'node16'

/**
 * Checks the running Node. Bun and Deno pass, although they report the version of an older Node.
 *
 * @returns {string | undefined} an error message if it is too old
 */
export function describeOldNode() {
  const { node, bun, deno } = process.versions
  const [major = 0, minor = 0] = node.split('.').map(Number)
  if (bun || deno || major > MAJOR || (major === MAJOR && minor >= MINOR)) return undefined
  return `samsa requires Node ${MAJOR}.${MINOR} or later, but this is Node ${node}.`
}
