import type { ShareRecordQuery, ShareRecordState, ShareRecordView } from '../../admin/views.ts'

/** Maximum rows per state, from the start of each partition. */
export const MAX_ROWS = 100
const MAX_TEXT = 200
/** In-flight records first. Acknowledged records are the least interesting. */
const STATES: readonly ShareRecordState[] = ['acquired', 'archived', 'available', 'acknowledged']

/** A row of the share group's record table. */
export type ShareRecordRow = Pick<
  ShareRecordView,
  'topic' | 'partition' | 'offset' | 'state' | 'deliveryCount' | 'memberId' | 'lockedUntilMs'
> & {
  /** Prefix of the value. */
  readonly value: string | null
}

export async function shareRecordRows(
  groupId: string,
  query: (groupId: string, query: ShareRecordQuery) => Promise<readonly ShareRecordView[]>,
): Promise<readonly ShareRecordRow[]> {
  const found = await Promise.all(STATES.map((state) => query(groupId, { state, max: MAX_ROWS })))
  return found.flat().map((record) => {
    const { topic, partition, offset, state, deliveryCount, memberId, lockedUntilMs } = record
    const value = record.value?.slice(0, MAX_TEXT) ?? null
    return { topic, partition, offset, value, state, deliveryCount, memberId, lockedUntilMs }
  })
}
