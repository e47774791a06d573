import { oldGenerationBytes } from '../../../env/process/json-memory.ts'

const MIB = 2 ** 20
/** The measured heap usage of the yaml package, which holds two trees of the whole document. */
const BYTES_PER_TOKEN = 330
/** It builds a double-quoted string by appending one character at a time. */
const BYTES_PER_QUOTED_CHARACTER = 32
/** Leaves memory for the broker and the converted seed. */
const USABLE_SHARE = 0.9

/**
 * Rejects a YAML document whose syntax tree would exhaust the heap, which aborts the process.
 *
 * @throws TypeError
 */
export function requireHeapForYaml(tokens: Iterable<string>): void {
  const usable = USABLE_SHARE * oldGenerationBytes()
  let needed = 0
  for (const token of tokens) {
    if (token.startsWith('"')) needed += BYTES_PER_QUOTED_CHARACTER * token.length
    if (!token.startsWith(' ')) needed += BYTES_PER_TOKEN
    if (needed <= usable) continue
    throw new TypeError(
      `parsing this YAML would need more than the ${Math.round(usable / MIB)} MiB of heap that are available for it. Move the records to a JSONL file, which is read in chunks, or raise Node's --max-old-space-size`,
    )
  }
}
