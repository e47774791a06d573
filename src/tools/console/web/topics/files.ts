import { type LineChunk, lineChunks, textChunks } from '../../../../util/text.ts'

/** Starts a browser download. */
export function saveFile(name: string, parts: readonly BlobPart[]): void {
  const url = URL.createObjectURL(new Blob([...parts]))
  const link = document.createElement('a')
  link.href = url
  link.download = name
  link.click()
  // The download starts asynchronously.
  setTimeout(() => URL.revokeObjectURL(url), 10_000)
}

/** Chunk size in bytes. */
const CHUNK_BYTES = 1_000_000

/** Reads a file in chunks of whole lines. @throws TypeError if it is neither UTF-8 nor UTF-16 */
export const linesOf = (file: Blob): AsyncIterable<LineChunk> =>
  lineChunks(textChunks(bytesOf(file)))

async function* bytesOf(file: Blob): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < file.size; at += CHUNK_BYTES) {
    yield new Uint8Array(await file.slice(at, at + CHUNK_BYTES).arrayBuffer())
  }
}

export const base64Of = (file: Blob): Promise<string> =>
  new Promise((resolve, reject) => {
    const reader = new FileReader()
    reader.onload = () => resolve(String(reader.result).split(';base64,')[1] ?? '')
    reader.onerror = () => reject(reader.error)
    reader.readAsDataURL(file)
  })
