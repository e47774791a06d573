import type { PreviewRecord, Shown } from '../../../record-io/write/import-preview.ts'
import { table, timeText } from '../../terminal/table.ts'

/** Formats the records of a dry run. */
export function previewTable(records: readonly PreviewRecord[]): readonly string[] {
  const textOf = (shown: Shown) =>
    shown === null || typeof shown === 'string' ? shown : JSON.stringify(shown)
  const rows = records.map(({ timestampMs, key, value }) => [
    timestampMs === null ? 'now' : timeText(timestampMs),
    textOf(key),
    textOf(value),
  ])
  return table(['TIME', 'KEY', 'VALUE'], rows)
}
