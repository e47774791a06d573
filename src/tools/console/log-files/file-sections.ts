import type { Disk } from '../../../env/disk/disk.ts'
import { decodeStream } from '../../capture/decode/decode.ts'
import { fileKind } from '../../capture/decode/files.ts'
import type { Part } from '../../capture/explain/explain.ts'
import { withoutSecrets } from '../../capture/explain/secrets.ts'

/** A logical part of a file, such as a batch or a run of index entries. */
export interface FileSection {
  readonly title: string
  readonly notes: readonly string[]
  /** Base64 with secrets redacted. */
  readonly bytes: string
  readonly length: number
  readonly parts: readonly Part[]
}

/** Maximum number of bytes decoded per file. */
const MAX_BYTES = 256 * 1024
const MAX_SECTIONS = 100
const MAX_PARTS = 4000

/** Decodes the start of any file in a log directory. */
export async function fileSections(disk: Disk, path: string): Promise<readonly FileSection[]> {
  const sections: FileSection[] = []
  const topic = fileKind(path)?.topic
  for await (const section of decodeStream(beginning(disk, path), path, {
    maxAnnotations: MAX_PARTS,
  })) {
    const { title, notes, bytes, parts } = section
    const shown = withoutSecrets(bytes, parts, topic).toString('base64')
    sections.push({ title, notes, bytes: shown, length: bytes.length, parts })
    if (sections.length === MAX_SECTIONS) break
  }
  return sections
}

async function* beginning(disk: Disk, path: string): AsyncGenerator<Buffer> {
  const file = disk.open(path)
  try {
    const bytes = Buffer.alloc(Math.min(file.length, MAX_BYTES))
    yield bytes.subarray(0, file.readSync(bytes, 0, bytes.length, 0))
  } finally {
    file.close()
  }
}
