import { LINE_END } from '../../../util/text.ts'
import { fromLine } from '../read/delimited-text.ts'
import type { OpenedContent } from '../read/file-content.ts'
import type { ReadLimits } from '../read/read-limits.ts'

const SAMPLE_LENGTH = 60_000
/** A longer first line is truncated. */
const MAX_SAMPLE_LENGTH = 4_000_000
export const SAMPLE_ROWS = 200

/** The start of a text file. */
export interface Sample {
  readonly text: string
  readonly isWholeFile: boolean
  /** The first lines that are not blank. */
  readonly lines: readonly string[]
  readonly limits: ReadLimits
}

export async function sampleOf(
  { texts, limits }: OpenedContent,
  startLine: number,
): Promise<Sample> {
  let text = ''
  let isWholeFile = true
  let hasLine = false
  for await (const chunk of fromLine(texts(), startLine)) {
    isWholeFile = chunk === '' || text.length < (hasLine ? SAMPLE_LENGTH : MAX_SAMPLE_LENGTH)
    if (!isWholeFile) break
    text += chunk
    hasLine ||= LINE_END.test(chunk.trimStart())
  }
  const all = text.split(LINE_END)
  if (!isWholeFile && hasLine) all.pop()
  const lines = all.filter((line) => line.trim() !== '').slice(0, SAMPLE_ROWS)
  return { text, isWholeFile, lines, limits }
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

/** Tests whether a text is a JSON object or array. */
export const isJsonStructure = (text: string): boolean => /^\s*[[{]/.test(text) && isJson(text)

/** Tests whether more than half of the items pass. */
export const most = <T>(items: readonly T[], test: (item: T) => boolean): boolean =>
  2 * items.filter(test).length > items.length
