// The loader's access to files. It can happen in the middle of a user's test, where no mock of `fs` may notice it.
// The functions are therefore captured at import, and none of them calls another through the module.
import { requireBuiltin } from './node-global.js'

const fs = requireBuiltin<typeof import('node:fs')>('node:fs')
const {
  closeSync,
  fstatSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  unlinkSync,
  writeSync,
} = fs

/** Tests whether Node's `require` would call a mock. */
export const isReadFileMocked = (): boolean => fs.readFileSync !== readFileSync

/** Returns the result of an action, or undefined if it throws. */
export function attempt<T>(action: () => T): T | undefined {
  try {
    return action()
  } catch {
    return undefined
  }
}

export const openFile = (path: string): number => openSync(path, 'r')

/** Reads a file, and closes it. The caller can release the content's memory with `resize(0)`. */
export function readContent(file: string | number): { bytes: Buffer<ArrayBuffer>; uid: number } {
  const descriptor = typeof file === 'number' ? file : openFile(file)
  try {
    const { size, uid } = fstatSync(descriptor)
    const bytes = Buffer.from(new ArrayBuffer(size, { maxByteLength: size }))
    if (readSync(descriptor, bytes, 0, size, 0) !== size) throw new Error(`Short read of ${file}`)
    return { bytes, uid }
  } finally {
    closeSync(descriptor)
  }
}

/** Replaces a file atomically, because other processes may be reading it. A full disk can truncate it. */
export function replaceContent(path: string, bytes: Buffer): void {
  const temporary = `${path}.${process.pid}-${process.hrtime.bigint()}`
  const descriptor = openSync(temporary, 'wx', 0o600)
  try {
    attempt(() => writeSync(descriptor, bytes))
    closeSync(descriptor)
    renameSync(temporary, path)
  } catch {
    unlinkSync(temporary)
  }
}
