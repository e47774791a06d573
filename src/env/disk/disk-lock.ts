import fs from 'node:fs'
import net from 'node:net'
import { join } from 'node:path'
import { attempt, DiskError, type DiskLock } from './disk.ts'

/** The file that Apache Kafka locks (java.nio `FileChannel.lock`). */
const KAFKA_LOCK_FILE = '.lock'
const SOCKET_FILE = '.samsa.sock'
/** Maximum length of a Unix socket path, with a margin for platforms that have a lower limit. */
const MAX_SOCKET_PATH_BYTES = 100
/** The size of `sun_path` on Linux. */
const ABSTRACT_NAME_BYTES = 108
/** Time in ms that a lock's holder has to send its process ID. */
const HOLDER_TIMEOUT_MS = 1000
/** `O_EXLOCK` on macOS, and libuv's `UV_FS_O_EXLOCK` (no sharing) on Windows. */
const EXCLUSIVE_LOCK = { darwin: 0x20, win32: 0x10000000 } as const

export interface DirectoryLock extends DiskLock {
  /** The descriptor of the lock file, on platforms that lock by opening it. */
  readonly descriptor?: number
}

/**
 * Locks a directory. The operating system releases the lock if the process dies.
 *
 * On Linux the lock is a pair of listening sockets. An abstract socket named after the directory's device and
 * inode is free of races, but is local to a network namespace. A socket file in the directory is also visible
 * to other containers. Apache Kafka's lock is detected through /proc/locks.
 *
 * On macOS and Windows the lock is an exclusive open of Kafka's lock file, so each excludes the other.
 */
export async function lockDirectory(path: string): Promise<DirectoryLock> {
  if (process.platform === 'darwin' || process.platform === 'win32') {
    return lockByFile(path, EXCLUSIVE_LOCK[process.platform])
  }
  rejectIfLockedByKafka(path)
  const address = `\0samsa-${identityOf(path)}`
  const name = await listen(address)
  if (name === undefined) throw await lockedError(path, address)
  try {
    const file = await lockBySocketFile(path)
    return {
      release: () => {
        file.release()
        name.close()
      },
    }
  } catch (error) {
    name.close()
    throw error
  }
}

/**
 * Tests whether a process holds the lock of a directory. On Linux it does not acquire the lock, so it disturbs
 * neither a start nor a concurrent test.
 */
export async function isLocked(path: string): Promise<boolean> {
  try {
    if (process.platform === 'darwin' || process.platform === 'win32') {
      lockByFile(path, EXCLUSIVE_LOCK[process.platform]).release()
      return false
    }
    if (await isListening(`\0samsa-${identityOf(path)}`)) return true
    rejectIfLockedByKafka(path)
    return await hasLiveSocketFile(path)
  } catch (error) {
    if (error instanceof DiskError && error.code === 'ELOCKED') return true
    const { code } = error as NodeJS.ErrnoException
    // Only the abstract socket shows the lock of another user's private directory.
    if (code === 'EACCES' || code === 'ENOTDIR') return false
    // An exiting broker may have just removed the directory.
    if (!fs.existsSync(path)) return false
    throw error
  }
}

/**
 * Acquires a second lock of a directory, which is independent of {@link lockDirectory} and creates no file.
 * The operating system releases it if the process dies.
 *
 * @returns undefined if another process holds it
 */
export async function tryLockWithoutFile(path: string): Promise<DiskLock | undefined> {
  try {
    if (process.platform === 'darwin') {
      const { O_RDONLY, O_NONBLOCK } = fs.constants
      const fd = fs.openSync(path, O_RDONLY | O_NONBLOCK | EXCLUSIVE_LOCK.darwin)
      return { release: () => fs.closeSync(fd) }
    }
    const name = `samsa-project-${identityOf(path)}`
    // Without the padding, the lock would have another name than in a running samsa 0.10.0.
    const server = await listen(
      process.platform === 'win32'
        ? `\\\\.\\pipe\\${name}`
        : `\0${name}`.padEnd(ABSTRACT_NAME_BYTES, '\0'),
    )
    return server && { release: () => server.close() }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EAGAIN') return undefined
    // A sandbox or a network file system may support no such lock.
    return { release: () => {} }
  }
}

function identityOf(path: string): string {
  const { dev, ino } = fs.statSync(path, { bigint: true })
  return `${dev}-${ino}`
}

async function hasLiveSocketFile(path: string): Promise<boolean> {
  if (!fs.existsSync(join(path, SOCKET_FILE))) return false
  if (!fs.existsSync('/proc/self/fd')) return isListening(join(path, SOCKET_FILE))
  const directory = fs.openSync(path, 'r')
  try {
    return await isListening(`/proc/self/fd/${directory}/${SOCKET_FILE}`)
  } finally {
    fs.closeSync(directory)
  }
}

function isListening(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = net.connect(path, () => {
      socket.destroy()
      resolve(true)
    })
    socket.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code === 'EAGAIN'))
  })
}

function lockByFile(path: string, exclusive: number): DirectoryLock {
  const { O_RDWR, O_CREAT, O_NONBLOCK } = fs.constants
  try {
    const fd = fs.openSync(
      join(path, KAFKA_LOCK_FILE),
      O_RDWR | O_CREAT | (O_NONBLOCK ?? 0) | exclusive,
    )
    return { descriptor: fd, release: () => fs.closeSync(fd) }
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code
    if (code === 'EAGAIN' || code === 'EBUSY') {
      throw new DiskError('ELOCKED', `${path} is in use by another broker`)
    }
    throw new DiskError(code ?? 'EIO', (error as Error).message, { cause: error })
  }
}

function rejectIfLockedByKafka(path: string): void {
  const stat = fs.statSync(join(path, KAFKA_LOCK_FILE), { throwIfNoEntry: false, bigint: true })
  if (stat === undefined) return
  const major = (stat.dev >> 8n) & 0xfffn
  const minor = (stat.dev & 0xffn) | ((stat.dev >> 12n) & 0xfff00n)
  const hex = (value: bigint): string => value.toString(16).padStart(2, '0')
  const inode = `${hex(major)}:${hex(minor)}:${stat.ino}`
  let locks: string
  try {
    locks = fs.readFileSync('/proc/locks', 'utf8')
  } catch {
    return
  }
  const held = locks.split('\n').find((line) => line.split(/\s+/).includes(inode))
  if (held === undefined) return
  const pid = held.split(/\s+/)[4]
  throw new DiskError('ELOCKED', `${path} is in use by Apache Kafka (process ${pid})`)
}

/** Returns undefined if the address is in use. */
function listen(path: string): Promise<net.Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = net.createServer((socket) => {
      socket.on('error', () => {})
      socket.end(`${process.pid}`)
    })
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve(undefined)
      else reject(error)
    })
    server.once('listening', () => {
      server.unref()
      resolve(server)
    })
    server.listen({ path, exclusive: true })
  })
}

/**
 * Returns the ID of the process that listens on the socket, an empty string if it does not respond, or
 * undefined if there is none.
 */
function holderOf(path: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    let pid = ''
    const socket = net.connect(path)
    socket.on('data', (data) => {
      pid += data.toString('latin1').slice(0, 20)
    })
    socket.setTimeout(HOLDER_TIMEOUT_MS, () => socket.destroy())
    // EAGAIN means that the holder's backlog is full.
    socket.on('error', ({ code }: NodeJS.ErrnoException) =>
      resolve(code === 'EAGAIN' ? '' : undefined),
    )
    socket.on('close', () => resolve(pid))
  })
}

async function lockedError(path: string, socketPath: string): Promise<DiskError> {
  const pid = await holderOf(socketPath)
  const holder = pid ? `process ${pid}` : 'its process does not respond, and may be suspended'
  return new DiskError('ELOCKED', `${path} is in use by another samsa (${holder})`)
}

async function lockBySocketFile(path: string): Promise<DiskLock> {
  let socketPath = join(path, SOCKET_FILE)
  let directory: number | undefined
  // Closing a socket unlinks its path. A path through the descriptor is short, and cannot reach the lock
  // of a directory that has replaced this one.
  if (fs.existsSync('/proc/self/fd') || Buffer.byteLength(socketPath) > MAX_SOCKET_PATH_BYTES) {
    directory = attempt(() => fs.openSync(path, 'r'))
    socketPath = `/proc/self/fd/${directory}/${SOCKET_FILE}`
  }
  const closeDirectory = (): void => {
    if (directory !== undefined) fs.closeSync(directory)
    directory = undefined
  }
  try {
    let server = await listen(socketPath)
    if (server === undefined) {
      if ((await holderOf(socketPath)) !== undefined) throw await lockedError(path, socketPath)
      // The socket file is stale. The abstract socket prevents a race within this network namespace.
      fs.rmSync(socketPath, { force: true })
      server = await listen(socketPath)
      if (server === undefined) throw await lockedError(path, socketPath)
    }
    const held = server
    return {
      release: () => {
        held.close(closeDirectory)
      },
    }
  } catch (error) {
    closeDirectory()
    if (error instanceof DiskError) throw error
    // Some shared and network file systems do not support sockets. Rely on the abstract socket there.
    return { release: () => {} }
  }
}
