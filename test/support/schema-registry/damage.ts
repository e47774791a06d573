import type { Random } from './json/random.ts'

/** Returns a copy with one byte changed, inserted or removed, or with its end removed. */
export function damaged(random: Random, bytes: Buffer): Buffer {
  const copy = [...bytes]
  const at = random.below(copy.length)
  const byte = random.chance(0.5) ? random.below(256) : random.pick([0, 1, 2, 0x7f, 0x80, 0xff])
  const damage = random.pick([
    () => copy.splice(at, 1, byte),
    () => copy.splice(at, 1, copy[at]! ^ (1 << random.below(8))),
    () => copy.splice(at, 0, byte),
    () => copy.splice(at, 1),
    () => copy.splice(at),
  ])
  damage()
  return Buffer.from(copy)
}
