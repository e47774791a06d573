// Node 26 for Linux imports one function from libatomic, which python:slim, eclipse-temurin and Ubuntu lack.
// This module defines that function in the binary, and removes the dependency.
// It is JavaScript, because action-node.mjs runs it on old Node.
import { readFileSync, writeFileSync } from 'node:fs'

const LIBRARY = 'libatomic.so.1'
const FUNCTION = '__atomic_compare_exchange'

const EM_X86_64 = 62
const EM_AARCH64 = 183
/**
 * The machine code of `bool FUNCTION(size, pointer, expected, desired)`, by ELF machine. All calls in the pinned Node
 * pass the size 8. Any other size traps.
 *
 * @type {Readonly<Record<number, string[]>>}
 */
const CODE = {
  [EM_X86_64]: [
    '4883ff08', //   cmp   $8, %rdi
    '7512', //       jne   trap
    '488b02', //     mov   (%rdx), %rax
    '488b09', //     mov   (%rcx), %rcx
    'f0480fb10e', // lock cmpxchg %rcx, (%rsi)
    '488902', //     mov   %rax, (%rdx)
    '0f94c0', //     sete  %al
    'c3', //         ret
    '0f0b', // trap: ud2
  ],
  [EM_AARCH64]: [
    '1f2000f1', //        cmp   x0, #8
    'c1010054', //        b.ne  trap
    '440040f9', //        ldr   x4, [x2]
    '650040f9', //        ldr   x5, [x3]
    '26fc5fc8', // retry: ldaxr x6, [x1]
    'df0004eb', //        cmp   x6, x4
    'a1000054', //        b.ne  fail
    '25fc07c8', //        stlxr w7, x5, [x1]
    '87ffff35', //        cbnz  w7, retry
    '20008052', //        mov   w0, #1
    'c0035fd6', //        ret
    '5f3f03d5', // fail:  clrex
    '460000f9', //        str   x6, [x2]
    '00008052', //        mov   w0, #0
    'c0035fd6', //        ret
    '000020d4', // trap:  brk   #0
  ],
}

/** The sizes of the ELF64 structures, and the offsets of their fields. */
const HEADER = { machine: 18, sections: 40, sectionCount: 60, namesSection: 62 }
const SECTION = { bytes: 64, address: 16, offset: 24, size: 32, info: 44 }
const SYMBOL = { bytes: 24, visibility: 5, section: 6, address: 8 }
const VERNEED = { library: 4, firstVersion: 8, next: 12 }
const VERNAUX = { index: 6, next: 12 }
const DYNAMIC = { bytes: 16, value: 8 }
const VERSYM_BYTES = 2

const STV_HIDDEN = 2
const VER_NDX_GLOBAL = 1
const DT_NULL = 0
const DT_NEEDED = 1
const DT_VERNEEDNUM = 0x6fffffff

/**
 * @typedef {object} Section
 * @property {number} index
 * @property {number} header the position of its header in the file
 * @property {number} address
 * @property {number} offset the position of its content in the file
 * @property {number} size in bytes
 */

/** A little-endian ELF64 file in memory. */
class ElfFile {
  /** @param {Buffer} bytes */
  constructor(bytes) {
    this.bytes = bytes
    this.sections = Array.from({ length: bytes.readUInt16LE(HEADER.sectionCount) }, (_, index) => {
      const header = this.read64(HEADER.sections) + SECTION.bytes * index
      const address = this.read64(header + SECTION.address)
      const offset = this.read64(header + SECTION.offset)
      return { index, header, address, offset, size: this.read64(header + SECTION.size) }
    })
  }

  /** @param {number} at */
  read64(at) {
    return Number(this.bytes.readBigUInt64LE(at))
  }

  /** @param {number} value @param {number} at */
  write64(value, at) {
    this.bytes.writeBigUInt64LE(BigInt(value), at)
  }

  /** @param {number} index */
  sectionAt(index) {
    const section = this.sections[index]
    if (section === undefined) throw new Error(`The ELF file has no section ${index}`)
    return section
  }

  /**
   * @param {string} name
   * @returns {Section}
   */
  section(name) {
    const names = this.sectionAt(this.bytes.readUInt16LE(HEADER.namesSection))
    const section = this.sections.find(({ header }) => this.nameAt(header, names) === name)
    if (section === undefined) throw new Error(`The ELF file has no section ${name}`)
    return section
  }

  /**
   * Returns the string whose offset in a string table is stored at the position `at`.
   *
   * @param {number} at
   * @param {Section} table
   */
  nameAt(at, table = this.section('.dynstr')) {
    const start = table.offset + this.bytes.readUInt32LE(at)
    return this.bytes.toString('latin1', start, this.bytes.indexOf(0, start))
  }

  /**
   * Yields the positions of a linked list's entries.
   *
   * @param {number} first the position of the first entry
   * @param {number} nextField the offset of the field that holds the distance to the next entry
   */
  *list(first, nextField) {
    for (let at = first, distance = -1; distance !== 0; at += distance) {
      yield at
      distance = this.bytes.readUInt32LE(at + nextField)
    }
  }
}

/**
 * Returns the symbols that have one of the versions of a library's entry in .gnu.version_r.
 *
 * @param {ElfFile} elf
 * @param {number} requirement the position of the entry
 */
function importedSymbols(elf, requirement) {
  const { bytes } = elf
  const firstVersion = requirement + bytes.readUInt32LE(requirement + VERNEED.firstVersion)
  const indexes = [...elf.list(firstVersion, VERNAUX.next)].map((at) =>
    bytes.readUInt16LE(at + VERNAUX.index),
  )
  const [symbols, versions] = [elf.section('.dynsym'), elf.section('.gnu.version')]
  return Array.from({ length: symbols.size / SYMBOL.bytes }, (_, index) => ({
    at: symbols.offset + SYMBOL.bytes * index,
    versionAt: versions.offset + VERSYM_BYTES * index,
  })).filter(({ versionAt }) => indexes.includes(bytes.readUInt16LE(versionAt)))
}

/**
 * Appends the code to .plt, in the padding before .text. The loader binds a hidden symbol without a lookup.
 *
 * @param {ElfFile} elf
 * @param {{ at: number, versionAt: number }} symbol
 */
function defineFunction(elf, { at, versionAt }) {
  const { bytes } = elf
  const machine = bytes.readUInt16LE(HEADER.machine)
  const instructions = CODE[machine]
  if (instructions === undefined) {
    throw new Error(`Cannot define ${FUNCTION}: unsupported ELF machine ${machine}`)
  }
  const code = Buffer.from(instructions.join(''), 'hex')
  const plt = elf.section('.plt')
  const end = plt.offset + plt.size
  if (end + code.length > elf.sectionAt(plt.index + 1).offset) {
    throw new Error(`Cannot define ${FUNCTION}: the section .plt has too little padding`)
  }
  code.copy(bytes, end)
  elf.write64(plt.size + code.length, plt.header + SECTION.size)
  bytes[at + SYMBOL.visibility] = STV_HIDDEN
  bytes.writeUInt16LE(plt.index, at + SYMBOL.section)
  elf.write64(plt.address + plt.size, at + SYMBOL.address)
  bytes.writeUInt16LE(VER_NDX_GLOBAL, versionAt)
}

/**
 * Removes an entry from .gnu.version_r.
 *
 * @param {ElfFile} elf
 * @param {number} at the position of the entry
 * @param {number | undefined} previous the position of the entry before it
 */
function removeRequirement(elf, at, previous) {
  const { bytes } = elf
  const { header, offset, size } = elf.section('.gnu.version_r')
  const distance = bytes.readUInt32LE(at + VERNEED.next)
  if (previous === undefined) bytes.copy(bytes, at, at + distance, offset + size)
  else bytes.writeUInt32LE(distance === 0 ? 0 : at + distance - previous, previous + VERNEED.next)
  bytes.writeUInt32LE(bytes.readUInt32LE(header + SECTION.info) - 1, header + SECTION.info)
}

/** @param {ElfFile} elf */
function removeFromDynamicSection(elf) {
  const { offset, size } = elf.section('.dynamic')
  for (let at = offset; elf.read64(at) !== DT_NULL; at += DYNAMIC.bytes) {
    const value = at + DYNAMIC.value
    if (elf.read64(at) === DT_NEEDED && elf.nameAt(value) === LIBRARY) {
      elf.bytes.copy(elf.bytes, at, at + DYNAMIC.bytes, offset + size)
    }
    if (elf.read64(at) === DT_VERNEEDNUM) elf.write64(elf.read64(value) - 1, value)
  }
}

/**
 * Removes a Linux Node binary's dependency on libatomic.
 *
 * @param {string} path
 * @throws Error unless {@link FUNCTION} is the binary's only import from that library
 */
export function inlineLibatomic(path) {
  const elf = new ElfFile(readFileSync(path))
  const requirements = [...elf.list(elf.section('.gnu.version_r').offset, VERNEED.next)]
  const index = requirements.findIndex((at) => elf.nameAt(at + VERNEED.library) === LIBRARY)
  const requirement = requirements[index]
  const symbols = requirement === undefined ? [] : importedSymbols(elf, requirement)
  const [symbol] = symbols
  const names = symbols.map(({ at }) => elf.nameAt(at)).join(', ')
  if (requirement === undefined || symbol === undefined || names !== FUNCTION) {
    throw new Error(`${path} must import only ${FUNCTION} from ${LIBRARY}, but imports [${names}]`)
  }
  defineFunction(elf, symbol)
  removeRequirement(elf, requirement, requirements[index - 1])
  removeFromDynamicSection(elf)
  writeFileSync(path, elf.bytes)
}
