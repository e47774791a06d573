import fs from 'node:fs'
import { dirname, resolve } from 'node:path'
import { retryWhileInUse } from './sharing-retry.ts'

/**
 * Reads a file that a setting refers to. It is on the real file system even if the node stores its data in
 * memory.
 *
 * @throws NodeJS.ErrnoException
 */
export const readNamedFile = (path: string): Buffer => fs.readFileSync(path)

/** Returns the type of a path that a setting names, following links; undefined if it does not exist. */
export function namedPathType(path: string): 'file' | 'other' | undefined {
  if (!fs.existsSync(path)) return undefined
  return fs.statSync(path).isFile() ? 'file' : 'other'
}

/** Tests whether a path that a setting names is a directory, following links. */
export const isNamedDirectory = (path: string): boolean =>
  fs.existsSync(path) && fs.statSync(path).isDirectory()

/** @throws NodeJS.ErrnoException */
export const namedDirectoryEntries = (path: string): string[] => fs.readdirSync(path)

/** Tests for a path such as `/dev/stdin`, which names a different file in each process. */
export const isDescriptorPath = (path: string): boolean =>
  /^\/(dev\/(std(in|out|err)$|fd\/)|proc\/)/.test(resolve(path))

const CHUNK_BYTES = 1024 * 1024

/**
 * Reads a file in chunks.
 *
 * @throws NodeJS.ErrnoException
 */
export const fileChunks = (path: string): AsyncIterable<Buffer> =>
  fs.createReadStream(path, { highWaterMark: CHUNK_BYTES })

export interface FileWriter {
  write(data: string | Uint8Array): Promise<void>
  close(): Promise<void>
}

/**
 * Creates or truncates a file, for sequential writes.
 *
 * @throws NodeJS.ErrnoException
 */
export async function createNamedFile(path: string, mode?: number): Promise<FileWriter> {
  const file = await fs.promises.open(path, 'w', mode)
  return { write: (data) => file.writeFile(data), close: () => file.close() }
}

/**
 * Creates a file and its directories.
 *
 * @throws NodeJS.ErrnoException, with the code EEXIST if the file exists
 */
export function writeNewFile(path: string, text: string): void {
  fs.mkdirSync(dirname(path), { recursive: true })
  fs.writeFileSync(path, text, { flag: 'wx' })
}

export const OWNER_ONLY = 0o600
const OWNER_BITS = 0o700
const GROUP_AND_OTHER_BITS = 0o077

/** Appends to a file. Only its owner can read a new one. */
export const appendPrivateFile = (path: string, data: Buffer): Promise<void> =>
  fs.promises.appendFile(path, data, { mode: OWNER_ONLY })

export const removeFile = (path: string): void => fs.rmSync(path)

/** Atomically creates or replaces a file that only its owner can read. */
export function writePrivateFile(path: string, text: string | Buffer): void {
  const temporary = `${path}.tmp`
  // A leftover file might be readable by other users.
  if (fs.lstatSync(temporary, { throwIfNoEntry: false }) !== undefined) fs.unlinkSync(temporary)
  fs.writeFileSync(temporary, text, { mode: OWNER_ONLY, flag: 'wx' })
  retryWhileInUse(() => fs.renameSync(temporary, path))
}

/** Removes the permissions of group and others from a file or directory, if it exists. */
export function restrictToOwner(path: string): void {
  const mode = fs.statSync(path, { throwIfNoEntry: false })?.mode ?? 0
  if ((mode & GROUP_AND_OTHER_BITS) !== 0) fs.chmodSync(path, mode & OWNER_BITS)
}

/** Returns whether the path is a directory, not a link, that only this user can access. */
export function isPrivateDirectory(path: string): boolean {
  try {
    const stat = fs.lstatSync(path)
    const user = process.getuid?.()
    // Windows has no user IDs. Its temporary directory belongs to one user.
    if (user === undefined) return stat.isDirectory()
    return stat.isDirectory() && stat.uid === user && (stat.mode & GROUP_AND_OTHER_BITS) === 0
  } catch {
    return false
  }
}

/** Creates a directory that only this user can access, or verifies an existing one. */
export function createPrivateDirectory(path: string): void {
  try {
    fs.mkdirSync(path, { mode: OWNER_BITS })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
  }
  if (!isPrivateDirectory(path)) throw new Error(`${path} is not a private directory of this user`)
}

/** Creates a directory that only this user can access, and its parents. @throws NodeJS.ErrnoException if it exists */
export function createNewPrivateDirectory(path: string): void {
  fs.mkdirSync(dirname(path), { recursive: true })
  fs.mkdirSync(path, { mode: OWNER_BITS })
}

/** @throws NodeJS.ErrnoException */
export const requireWritable = (path: string): void => fs.accessSync(path, fs.constants.W_OK)

/** Tests whether a path exists and belongs to this user. Windows has no user IDs, so any owner counts. */
export function isOwnPath(path: string): boolean {
  if (!fs.existsSync(path)) return false
  const user = process.getuid?.()
  return user === undefined || fs.lstatSync(path).uid === user
}

/** Resolves the symbolic links of an existing path. @throws NodeJS.ErrnoException */
export const realPath = (path: string): string => fs.realpathSync(path)

/** Tests whether a path is a regular file of this user that other users cannot access. */
export function isPrivateFile(path: string): boolean {
  try {
    const stat = fs.lstatSync(path, { throwIfNoEntry: false })
    if (!stat?.isFile()) return false
    const user = process.getuid?.()
    return user === undefined || (stat.uid === user && (stat.mode & GROUP_AND_OTHER_BITS) === 0)
  } catch {
    return false
  }
}

/** Returns the user ID of a path's owner, or undefined if the path does not exist. */
export const userIdOf = (path: string): number | undefined =>
  fs.lstatSync(path, { throwIfNoEntry: false })?.uid
