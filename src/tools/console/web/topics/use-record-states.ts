import { useRef } from 'preact/hooks'
import type { MessageRow } from '../../../record-io/display/message-row.ts'
import type { RecordState } from '../../topics/record-states.ts'
import type { TopicDetail } from '../../topics/topic-views.ts'
import { postQuery, useQuery } from '../api.ts'
import type { MessageWindow } from './message-window.ts'
import { pathOf } from './use-messages.ts'

const POLL_MS = 1000

export type StateOf = (row: MessageRow) => RecordState

/**
 * Checks the visible rows again whenever the offsets or the size of the topic change, because a loaded record
 * may have been removed, or its transaction may have ended.
 */
export function useRecordStates(run: MessageWindow, { name, partitions }: TopicDetail): StateOf {
  const checked = useRef(new WeakMap<MessageRow, { state: RecordState; version: string }>()).current
  const version = partitions
    .map(({ start, stable, end, bytes }) => [start, stable, end, bytes])
    .join()
  useQuery(
    async (signal) => {
      const rows = run.visibleRows.filter((row) => checked.get(row)?.version !== version)
      if (rows.length === 0) return
      const records = rows.map(({ partition, offset, timestampMs }) => ({
        partition,
        offset,
        timestampMs,
      }))
      const states = await postQuery<readonly RecordState[]>(
        `${pathOf(name)}/record-states`,
        { records },
        { signal },
      )
      for (const [i, state] of states.entries()) {
        if (state !== 'unknown') checked.set(rows[i]!, { state, version })
      }
    },
    [run, version],
    POLL_MS,
  )
  return (row) => checked.get(row)?.state ?? row.transaction ?? 'stored'
}
