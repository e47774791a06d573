import { decode } from '../../../../src/protocol/codec/index.js'
import { ErrorCode, errorName } from '../../../../src/protocol/errors.js'
import {
  ControlRecordType,
  controlRecordType,
  forEachRecord,
} from '../../../../src/protocol/records/index.js'
import { LeaderChangeMessage } from '../../../../src/protocol/schema/control-records.js'
import type { EntryBatch, RaftRequest, RaftResponse } from '../../../../src/raft/core/messages.js'
import { committedBatch, readControlState } from '../../../../src/raft/records.js'

/** `2..3 of epoch 1: a b` */
export function entriesOf(batch: EntryBatch): string {
  const { baseOffset, endOffset, epoch } = batch
  const last = endOffset - 1
  const offsets = last === baseOffset ? `${baseOffset}` : `${baseOffset}..${last}`
  return `${offsets} of epoch ${epoch} (${contentsOf(batch)})`
}

export function contentsOf(batch: EntryBatch): string {
  const data = committedBatch(batch)
  if (data) return data.records.join(' ')
  const said: string[] = []
  forEachRecord(batch.bytes, 0, ({ key, value }) => {
    const type = controlRecordType(key)
    if (type === ControlRecordType.LEADER_CHANGE) {
      said.push(`leader=${decode(LeaderChangeMessage, 0, value!).value.leaderId}`)
    }
  })
  const { kraftVersion, voters } = readControlState([batch])
  if (kraftVersion > 0) said.push(`kraft.version=${kraftVersion}`)
  if (voters) said.push(`voters=${voters.ids()}`)
  return said.join(' ')
}

/** What a message says, in a few words. */
export function told(message: RaftRequest | RaftResponse): string {
  return 'error' in message ? answered(message) : asked(message)
}

function asked(request: RaftRequest): string {
  const { type, epoch } = request
  switch (request.type) {
    case 'Vote': {
      const what = request.preVote ? 'pre-vote' : 'vote'
      return `${type}: a ${what} in epoch ${epoch}? log ends at ${request.lastOffset}-${request.lastEpoch}`
    }
    case 'BeginQuorumEpoch':
      return `${type}: ${request.leaderId} leads epoch ${epoch}`
    case 'EndQuorumEpoch': {
      const next = request.preferredCandidates.map(({ id }) => id)
      return `${type}: epoch ${epoch} is over; next ${next.join(', ')}`
    }
    case 'Fetch':
      return `${type}: from ${request.fetchOffset}-${request.lastFetchedEpoch} in epoch ${epoch}`
    case 'FetchSnapshot': {
      const { offset, epoch: of } = request.snapshotId
      return `${type}: ${offset}-${of} from byte ${request.position}`
    }
  }
}

function answered(response: RaftResponse): string {
  const { type, error, epoch, leaderId } = response
  const known = leaderId === -1 ? `epoch ${epoch}` : `${leaderId} leads epoch ${epoch}`
  if (error !== ErrorCode.NONE) return `${type}: ${errorName(error)}, ${known}`
  switch (response.type) {
    case 'Vote':
      return `${type}: ${response.granted ? 'yes' : 'no'}, ${known}`
    case 'Fetch': {
      const { divergingEpoch, snapshotId, batches, highWatermark } = response
      if (divergingEpoch) {
        return `${type}: epoch ${divergingEpoch.epoch} ends at ${divergingEpoch.offset} here`
      }
      if (snapshotId) return `${type}: snapshot ${snapshotId.offset}-${snapshotId.epoch} first`
      const entries = batches.map(entriesOf).join(', ') || 'nothing new'
      return `${type}: ${entries}; committed: ${highWatermark}`
    }
    case 'FetchSnapshot':
      return `${type}: bytes ${response.position} to ${response.position + response.bytes.length} of ${response.size}`
    default:
      return `${type}: ${known}`
  }
}
