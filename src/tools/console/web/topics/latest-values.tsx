// The view of the latest value of each key.

import type { LatestValues } from '../../topics/latest-values.ts'
import { postQuery, useQuery } from '../api.ts'
import { formatCount, formatTime } from '../components/format.ts'
import { pathOf, type Selection } from './use-messages.ts'
import { Warnings } from './warnings.tsx'

type Source = Pick<Selection, 'topic' | 'partition' | 'floor' | 'times'>
/** Selects no record, so that the table cannot show or export superseded values while the keys are read. */
const NO_OFFSETS: LatestValues['only'] = { topicId: '', offsets: {} }

/** Finds the offsets of the latest values. They stay the same until the source changes, or `reload` is called. */
export function useLatestValues(isWanted: boolean, { topic, partition, floor, times }: Source) {
  const { value, error, reload } = useQuery(
    async (signal) => {
      if (!isWanted) return undefined
      const body = { partitions: partition === undefined ? undefined : [partition], floor, times }
      const timeMs = Date.now()
      const found = await postQuery<LatestValues>(`${pathOf(topic)}/latest-values`, body, {
        signal,
      })
      return { ...found, timeMs }
    },
    [isWanted, topic, partition, floor, times],
  )
  return {
    value,
    only: isWanted ? (value?.only ?? NO_OFFSETS) : undefined,
    error,
    reload,
  }
}

export function LatestStatus({ value, error, reload }: ReturnType<typeof useLatestValues>) {
  return (
    <>
      <p class="tools" role="status">
        {value &&
          `${formatCount(value.keyCount, 'key')} with a value, as of ${formatTime(value.timeMs).replace(/\.\d+/, '')}.`}
        {!value && !error && 'Reading the keys…'}
        <button type="button" onClick={reload}>
          Refresh
        </button>
      </p>
      <Warnings warnings={value?.warnings ?? []} />
    </>
  )
}
