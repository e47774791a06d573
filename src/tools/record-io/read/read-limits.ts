import { requireHeapForJson, SHORT_LENGTH } from '../../../env/process/json-memory.ts'
import { exceedsValues } from '../../../util/json-size.ts'
import { MAX_LINE_LENGTH, SizeLimitError } from '../../../util/text.ts'

export const MIB = 2 ** 20

/** The limits on a data file after decompression. */
export interface ReadLimits {
  readonly fileBytes: number
  /** The size of an Avro block. */
  readonly blockBytes: number
  /** The characters of a line, a table row, or a JSON element or document. */
  readonly rowLength: number
  /** The JSON or Avro values of a row. */
  readonly rowValues: number
  readonly rowCells: number
}

/** For a command, and for a seed that is read from disk. */
export const DEFAULT_LIMITS: ReadLimits = {
  fileBytes: Number.POSITIVE_INFINITY,
  blockBytes: 128 * MIB,
  rowLength: MAX_LINE_LENGTH,
  rowValues: Number.POSITIVE_INFINITY,
  rowCells: Number.POSITIVE_INFINITY,
}

/**
 * For a file that is sent to a running broker, which parses each row without yielding to its clients.
 * Any flat JSON array of the default `max.message.bytes` fits.
 */
export const UPLOAD_LIMITS: ReadLimits = {
  fileBytes: 1024 * MIB,
  blockBytes: 32 * MIB,
  rowLength: 16 * MIB,
  rowValues: 700_000,
  rowCells: 20_000,
}

/** The whole file is too large, however it is read. */
export class FileSizeError extends SizeLimitError {}

/** @throws FileSizeError */
export function requireFileSize(bytes: number, { fileBytes }: ReadLimits): void {
  if (bytes <= fileBytes) return
  throw new FileSizeError(`the file expands to more than the limit of ${fileBytes / MIB} MiB`)
}

/** Tests whether {@link requireRowValues} can reject a text of a length, or a part of that text. */
export const mayExceedValues = (length: number, { rowValues }: ReadLimits): boolean =>
  length >= Math.min(rowValues, SHORT_LENGTH)

/** Checks a JSON text before it is parsed. @throws TypeError */
export function requireRowValues(text: string, line: number, { rowValues }: ReadLimits): void {
  if (exceedsValues(text, rowValues)) {
    throw new SizeLimitError(`line ${line}: the row exceeds the limit of ${rowValues} values`)
  }
  requireHeapForJson(text)
}
