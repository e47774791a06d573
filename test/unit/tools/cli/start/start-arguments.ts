import { MemoryDisk } from '../../../../../src/env/disk/memory-disk.js'
import type { StartArguments } from '../../../../../src/tools/cli/start/options/arguments.js'
import { parseStartArguments } from '../../../../../src/tools/cli/start/options/resolve-arguments.js'

const MEMORY_BYTES = 1_000_000

/** Parses the arguments of `samsa start`, and creates an in-memory disk. */
export function parseStart(...args: string[]): { disk: MemoryDisk; args: StartArguments } {
  return { disk: new MemoryDisk(MEMORY_BYTES), args: parseStartArguments(args) }
}
