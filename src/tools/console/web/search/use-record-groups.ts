import type { GroupsResponse, RecordGroups } from '../../search/routes.ts'
import { type ApiError, postQuery, useQuery } from '../api.ts'
import { type RecordLocation, recordId } from './search-results.ts'

const POLL_MS = 2000

export interface GroupsOfRecords {
  /** Returns undefined until the record's groups are loaded. */
  readonly of: (record: RecordLocation) => RecordGroups | undefined
  /** The reasons why groups may be missing. */
  readonly warnings: readonly string[]
  readonly error: ApiError | undefined
}

/** Polls the groups that have not committed past each of the records. */
export function useRecordGroups(shown: readonly RecordLocation[]): GroupsOfRecords {
  const ids = shown.map(recordId)
  const { value, error } = useQuery(
    async (signal) => {
      if (shown.length === 0) return undefined
      const records = shown.map(({ topic, partition, offset }) => ({ topic, partition, offset }))
      const response = await postQuery<GroupsResponse>('api/search/groups', { records }, { signal })
      const byId = new Map(response.records.map((groups, i) => [ids[i]!, groups]))
      return { byId, warnings: response.warnings }
    },
    [],
    POLL_MS,
    [ids.join()],
  )
  return {
    of: (record) => value?.byId.get(recordId(record)),
    warnings: value?.warnings ?? [],
    error,
  }
}
