import { createHash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { endOfCommands, LC_SEGMENT_64, loadCommands } from './macho-file.ts'

/**
 * Ad-hoc signing of a 64-bit Mach-O file, like `codesign --sign -` but on any system. The signature
 * has page hashes and no certificate. Apple silicon runs only signed code.
 */

const LC_CODE_SIGNATURE = 0x1d
const LC_CODE_SIGNATURE_SIZE = 16

const SUPER_BLOB = 0xfade0cc0
const CODE_DIRECTORY = 0xfade0c02
const SUPER_BLOB_SIZE = 20
const CODE_DIRECTORY_SIZE = 88
/** The version that includes the executable segment's limits. */
const CODE_DIRECTORY_VERSION = 0x20400
const AD_HOC = 0x2
const MAIN_BINARY = 0x1
const SHA256 = 2
const HASH_SIZE = 32
const PAGE_SIZE_BITS = 12
const PAGE_SIZE = 1 << PAGE_SIZE_BITS
/** The page size on Apple silicon. */
const SEGMENT_ALIGNMENT = 0x4000
const SIGNATURE_ALIGNMENT = 16

/** The position and size of a segment in the file. */
interface FileRange {
  readonly start: bigint
  readonly size: bigint
}

const alignedTo = (size: number, value: number) => Math.ceil(value / size) * size

/** Returns the positions of the load commands of the segments that the signature refers to. */
function segmentsOf(file: Buffer): { text: number; linkEdit: number } {
  let text: number | undefined
  let linkEdit: number | undefined
  for (const { command, at } of loadCommands(file)) {
    if (command === LC_CODE_SIGNATURE) throw new Error('The Mach-O file is already signed')
    if (command !== LC_SEGMENT_64) continue
    const name = file.toString('latin1', at + 8, at + 24).replace(/\0.*$/, '')
    if (name === '__TEXT') text = at
    if (name === '__LINKEDIT') linkEdit = at
  }
  if (text === undefined || linkEdit === undefined) {
    throw new Error('The Mach-O file lacks the segment __TEXT or __LINKEDIT')
  }
  return { text, linkEdit }
}

/** @param text the segment with the code */
function codeDirectory(file: Buffer, end: number, identifier: string, text: FileRange): Buffer {
  const pages = Math.ceil(end / PAGE_SIZE)
  const name = Buffer.from(`${identifier}\0`)
  const hashes = CODE_DIRECTORY_SIZE + name.length
  const directory = Buffer.alloc(hashes + pages * HASH_SIZE)
  const words = [CODE_DIRECTORY, directory.length, CODE_DIRECTORY_VERSION, AD_HOC]
  words.push(hashes, CODE_DIRECTORY_SIZE, 0, pages, end)
  for (const [i, word] of words.entries()) directory.writeUInt32BE(word, 4 * i)
  directory.set([HASH_SIZE, SHA256, 0, PAGE_SIZE_BITS], 36)
  directory.writeBigUInt64BE(text.start, 64)
  directory.writeBigUInt64BE(text.size, 72)
  directory.writeBigUInt64BE(BigInt(MAIN_BINARY), 80)
  name.copy(directory, CODE_DIRECTORY_SIZE)
  for (let page = 0; page < pages; page++) {
    const bytes = file.subarray(page * PAGE_SIZE, Math.min((page + 1) * PAGE_SIZE, end))
    createHash('sha256')
      .update(bytes)
      .digest()
      .copy(directory, hashes + page * HASH_SIZE)
  }
  return directory
}

/** Signs a file that has no signature. */
export function sign(path: string, identifier: string): void {
  const unsigned = readFileSync(path)
  const { text, linkEdit } = segmentsOf(unsigned)
  const end = endOfCommands(unsigned)
  const start = alignedTo(SIGNATURE_ALIGNMENT, unsigned.length)
  const pages = Math.ceil(start / PAGE_SIZE)
  const directorySize = CODE_DIRECTORY_SIZE + identifier.length + 1 + pages * HASH_SIZE
  const size = alignedTo(SIGNATURE_ALIGNMENT, SUPER_BLOB_SIZE + directorySize)
  const file = Buffer.alloc(start + size)
  unsigned.copy(file)

  // These header changes must precede hashing. Linkers leave padding for more load commands.
  if (file.subarray(end, end + LC_CODE_SIGNATURE_SIZE).some((byte) => byte !== 0)) {
    throw new Error('The Mach-O header has no space for the signature load command')
  }
  const command = [LC_CODE_SIGNATURE, LC_CODE_SIGNATURE_SIZE, start, size]
  for (const [i, word] of command.entries()) file.writeUInt32LE(word, end + 4 * i)
  file.writeUInt32LE(file.readUInt32LE(16) + 1, 16)
  file.writeUInt32LE(file.readUInt32LE(20) + LC_CODE_SIGNATURE_SIZE, 20)
  const linkEditSize = BigInt(file.length) - file.readBigUInt64LE(linkEdit + 40)
  const memorySize = alignedTo(SEGMENT_ALIGNMENT, Number(linkEditSize))
  file.writeBigUInt64LE(BigInt(memorySize), linkEdit + 32)
  file.writeBigUInt64LE(linkEditSize, linkEdit + 48)

  const directory = codeDirectory(file, start, identifier, {
    start: file.readBigUInt64LE(text + 40),
    size: file.readBigUInt64LE(text + 48),
  })
  const blob = [SUPER_BLOB, SUPER_BLOB_SIZE + directory.length, 1, 0, SUPER_BLOB_SIZE]
  for (const [i, word] of blob.entries()) file.writeUInt32BE(word, start + 4 * i)
  directory.copy(file, start + SUPER_BLOB_SIZE)
  writeFileSync(path, file)
}
