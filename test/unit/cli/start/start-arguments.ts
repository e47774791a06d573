import type { StartArguments } from '../../../../src/cli/start/options/arguments.js'
import { parseStartArguments } from '../../../../src/cli/start/options/resolve-arguments.js'
import { MemoryDisk } from '../../../../src/env/disk/memory-disk.js'

const MEMORY_BYTES = 1_000_000

/** Parses the arguments of `samsa start`, and creates an in-memory disk. */
export function parseStart(...args: string[]): { disk: MemoryDisk; args: StartArguments } {
  return { disk: new MemoryDisk(MEMORY_BYTES), args: parseStartArguments(args) }
}
