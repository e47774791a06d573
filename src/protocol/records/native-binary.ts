import { closeSync, openSync, readSync } from 'node:fs'
import { createRequire } from 'node:module'
import { runtimeRequire } from './runtime-require.js'

/** Of `/proc/cpuinfo`, which goes on for each core: the flags of the first are within so much. */
const CPUINFO_BYTES = 4096

const LIBC_SUFFIXES: Partial<Record<NodeJS.Platform, readonly string[]>> = {
  linux: ['-gnu', '-musl'],
  win32: ['-msvc'],
}

/**
 * What the prebuilt native part of a package exports. The package's own entry is passed by: finding
 * out which of its binaries fits costs it 18 ms, where trying them costs 3.
 *
 * @returns undefined where it isn't installed, or has none for this platform
 */
export function loadNative(name: string): object | undefined {
  for (const suffix of LIBC_SUFFIXES[process.platform] ?? ['']) {
    try {
      const require = createRequire(runtimeRequire.resolve(name))
      return require(`${name}-${process.platform}-${process.arch}${suffix}`) as object
    } catch {
      // Not installed, or made for another C library.
    }
  }
  return undefined
}

/** Whether Linux says that the processor has SSE 4.2. Some virtual machines hide it. */
export function hasSse42(cpuinfo: string): boolean {
  return /^flags\s*:.* sse4_2\b/m.test(cpuinfo)
}

/**
 * What a package exports that is a binary for Linux on x64. On a processor without SSE 4.2, to load it would kill
 * the process. And it isn't built to stay loaded when a thread ends, so only the main thread gets it.
 *
 * @returns undefined where it isn't installed, or can't be used
 */
export function loadSse42(name: string): object | undefined {
  if (process.platform !== 'linux' || process.arch !== 'x64') return undefined
  try {
    const { isMainThread } = runtimeRequire('node:worker_threads') as { isMainThread: boolean }
    return isMainThread && hasSse42(readCpuinfo()) ? (runtimeRequire(name) as object) : undefined
  } catch {
    return undefined
  }
}

function readCpuinfo(): string {
  const bytes = Buffer.alloc(CPUINFO_BYTES)
  const file = openSync('/proc/cpuinfo', 'r')
  try {
    return bytes.toString('latin1', 0, readSync(file, bytes))
  } finally {
    closeSync(file)
  }
}
