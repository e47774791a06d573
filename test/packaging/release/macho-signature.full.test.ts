// @tools npm
// @timeout 600

import { createHash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { t } from '#tap'
import { temporaryDirectory } from '../../support/teardown.ts'

const { sign } = (await import(resolve('scripts/release/macho-signature.ts'))) as {
  sign(path: string, identifier: string): void
}

const PAGE_SIZE = 4096
/** Sizes of __TEXT and __LINKEDIT before signing. */
const [TEXT_SIZE, LINKED_SIZE] = [3 * PAGE_SIZE, 100]

function segment(name: string, start: number, size: number): Buffer {
  const command = Buffer.alloc(72)
  command.writeUInt32LE(0x19, 0)
  command.writeUInt32LE(command.length, 4)
  command.write(name, 8)
  command.writeBigUInt64LE(BigInt(start), 40)
  command.writeBigUInt64LE(BigInt(size), 48)
  return command
}

/** A Mach-O file as linkers write it, with room for another load command. */
function machO(): Buffer {
  const header = Buffer.alloc(32)
  header.writeUInt32LE(0xfeedfacf, 0)
  header.writeUInt32LE(2, 16)
  header.writeUInt32LE(2 * 72, 20)
  const commands = [
    header,
    segment('__TEXT', 0, TEXT_SIZE),
    segment('__LINKEDIT', TEXT_SIZE, LINKED_SIZE),
    Buffer.alloc(16),
  ]
  const file = Buffer.alloc(TEXT_SIZE + LINKED_SIZE, 'x')
  Buffer.concat(commands).copy(file)
  return file
}

t.test('a signature hashes every page and is at the declared offset', async (t) => {
  const path = join(temporaryDirectory(t), 'program')
  writeFileSync(path, machO())
  sign(path, 'samsa')
  const file = readFileSync(path)

  t.strictSame(
    [file.readUInt32LE(16), file.readUInt32LE(20)],
    [3, 2 * 72 + 16],
    'one load command added',
  )
  const [at, size] = [file.readUInt32LE(32 + 144 + 8), file.readUInt32LE(32 + 144 + 12)]
  t.equal(at + size, file.length)
  t.equal(file.readBigUInt64LE(32 + 72 + 48), BigInt(file.length - TEXT_SIZE), '__LINKEDIT size')
  t.equal(file.readUInt32BE(at), 0xfade0cc0)

  const directory = file.subarray(at + file.readUInt32BE(at + 16))
  const field = (index: number): number => directory.readUInt32BE(4 * index)
  t.strictSame([field(0), field(3)], [0xfade0c02, 2], 'it is ad hoc')
  t.equal(directory.toString('latin1', field(5), field(5) + 6), 'samsa\0')
  t.strictSame([field(7), field(8)], [4, at], 'pages up to the signature')
  for (let page = 0; page < field(7); page++) {
    const bytes = file.subarray(page * PAGE_SIZE, Math.min((page + 1) * PAGE_SIZE, at))
    const hash = directory.subarray(field(4) + 32 * page, field(4) + 32 * (page + 1))
    t.ok(createHash('sha256').update(bytes).digest().equals(hash), `page ${page}`)
  }
})
