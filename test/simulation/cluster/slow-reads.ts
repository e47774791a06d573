import type { Disk } from '../../../src/env/disk/disk.ts'
import type { Clock } from '../../../src/env/time/clock.ts'

/** Delays uncached reads but not writes, so that retention, compaction and truncation overtake them. */
export function slowDownReads(disk: Disk, clock: Clock, delayMs: () => number): void {
  const open = disk.open.bind(disk)
  disk.open = (path, options) => {
    const file = open(path, options)
    const read = file.read.bind(file)
    file.read = (buffer, offset, length, position, likelyCached, done) => {
      const later: typeof done = (...result) => clock.after(delayMs(), () => done(...result))
      read(buffer, offset, length, position, likelyCached, likelyCached ? done : later)
    }
    return file
  }
}
