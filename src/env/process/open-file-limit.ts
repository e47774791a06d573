import fs from 'node:fs'
import { createRequire } from 'node:module'

/** The limit to assume when it cannot be determined. No supported system allows fewer. */
const UNKNOWN_LIMIT = 256
/** Maximum number of open log files, however high the limit is. */
const MAX_FILES = 1024
/** Descriptors reserved for short-lived files and for Node itself. */
const RESERVED = 64

let limit: number | undefined

/**
 * Returns the process's file descriptor limit (`ulimit -n`), or infinity if there is none. Node raises the soft
 * limit to the hard limit at startup.
 */
function openFileLimit(): number {
  limit ??=
    process.platform === 'win32'
      ? Number.POSITIVE_INFINITY
      : (limitFromProc() ?? limitFromShell() ?? UNKNOWN_LIMIT)
  return limit
}

function limitFromProc(): number | undefined {
  try {
    const text = fs.readFileSync('/proc/self/limits', 'latin1')
    return parseLimit(/^Max open files\s+(\S+)/m.exec(text)?.[1])
  } catch {
    return undefined
  }
}

/** Node's diagnostic report has the limit too, but it blocks on reverse DNS lookups of all sockets. */
export function limitFromShell(): number | undefined {
  try {
    // Loaded on first use, to keep startup fast.
    const { execFileSync } = createRequire(process.execPath)(
      'node:child_process',
    ) as typeof import('node:child_process')
    const options = { env: {}, stdio: 'pipe', encoding: 'latin1' } as const
    return parseLimit(execFileSync('/bin/sh', ['-c', 'ulimit -n'], options).trim())
  } catch {
    return undefined
  }
}

function parseLimit(soft: string | undefined): number | undefined {
  if (soft === 'unlimited') return Number.POSITIVE_INFINITY
  const files = Number(soft)
  return Number.isInteger(files) && files > 0 ? files : undefined
}

/** Returns the number of files that a disk may keep open: at most half of the descriptor limit. */
export function maxOpenFiles(): number {
  return Math.min(MAX_FILES, Math.floor(openFileLimit() / 2))
}

/** Returns the number of sockets that may be open in addition to those files. */
export function maxOpenSockets(): number {
  return openFileLimit() - maxOpenFiles() - RESERVED
}
