import { readFileSync, writeFileSync } from 'node:fs'

/** Position of the field that holds the PE header's offset. */
const HEADER_POSITION = 0x3c
/** Offset from the PE header to the certificate table entry, in a 64-bit executable. */
const SIGNATURE_ENTRY = 24 + 112 + 4 * 8

/** Removes the signature of a Windows executable, which modifying the file would invalidate. */
export function removeSignature(path: string): void {
  const file = readFileSync(path)
  const entry = file.readUInt32LE(HEADER_POSITION) + SIGNATURE_ENTRY
  const [start, size] = [file.readUInt32LE(entry), file.readUInt32LE(entry + 4)]
  if (start + size !== file.length) throw new Error(`${path} doesn't end with its signature`)
  file.fill(0, entry, entry + 8)
  writeFileSync(path, file.subarray(0, start))
}
