import { MemoryDisk } from '../../../../../src/env/disk/memory-disk.ts'
import type { StartArguments } from '../../../../../src/tools/cli/start/options/arguments.ts'
import { parseStartArguments } from '../../../../../src/tools/cli/start/options/resolve-arguments.ts'

const MEMORY_BYTES = 1_000_000

/** Parses the arguments of `samsa start`, and creates an in-memory disk. */
export function parseStart(...args: string[]): { disk: MemoryDisk; args: StartArguments } {
  return { disk: new MemoryDisk(MEMORY_BYTES), args: parseStartArguments(args) }
}
