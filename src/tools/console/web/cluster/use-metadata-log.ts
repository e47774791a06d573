import { useRef } from 'preact/hooks'
import type { MetadataEntry, MetadataPage } from '../../cluster/metadata-log.ts'
import { type ApiError, get, useQuery } from '../api.ts'

const POLL_MS = 1000

/** The records loaded so far for one query. */
interface LoadedRecords extends MetadataPage {
  readonly queryKey: string
}

interface MetadataLogState {
  /** Sorted by offset. */
  readonly records: readonly MetadataEntry[]
  readonly isLoaded: boolean
  readonly hasOlder: boolean
  readonly showOlder: () => Promise<void>
  readonly error: ApiError | undefined
}

/** Loads the tail of the metadata log, then polls for new records. */
export function useMetadataLog(filter: string, idle: boolean): MetadataLogState {
  const found = useRef<LoadedRecords | undefined>(undefined)
  const queryKey = `${idle} ${filter}`
  const load = (
    query: { from?: number | undefined; before?: number | undefined },
    signal?: AbortSignal,
  ) => get<MetadataPage>('api/cluster/decisions', { query: { filter, idle, ...query }, signal })
  const { value, error, reload } = useQuery(
    async (signal) => {
      const known = found.current?.queryKey === queryKey ? found.current : undefined
      const page = await load({ from: known?.endOffset }, signal)
      // If more than a page has arrived, the loaded records would be followed by a gap.
      const kept = page.older === undefined ? known : undefined
      found.current = {
        ...page,
        queryKey,
        older: (kept ?? page).older,
        records: [...(kept?.records ?? []), ...page.records],
      }
      return found.current
    },
    [queryKey],
    POLL_MS,
  )
  const showOlder = async () => {
    const known = found.current!
    const { older, records } = await load({ before: known.older })
    if (found.current?.queryKey !== known.queryKey) return
    found.current = { ...known, older, records: [...records, ...known.records] }
    reload()
  }
  return {
    records: value?.records ?? [],
    isLoaded: value !== undefined,
    hasOlder: value?.older !== undefined,
    showOlder,
    error,
  }
}
