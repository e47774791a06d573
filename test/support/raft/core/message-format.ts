import { decode } from '../../../../src/protocol/codec/index.ts'
import { ErrorCode, errorName } from '../../../../src/protocol/errors.ts'
import {
  ControlRecordType,
  controlRecordType,
  forEachRecord,
} from '../../../../src/protocol/records/index.ts'
import { LeaderChangeMessage } from '../../../../src/protocol/schema/control-records.ts'
import type { EntryBatch, RaftRequest, RaftResponse } from '../../../../src/raft/core/messages.ts'
import { committedBatch, readControlState } from '../../../../src/raft/records.ts'

/** Formats a batch, for example as `2..3 of epoch 1 (a b)`. */
export function formatBatch(batch: EntryBatch): string {
  const { baseOffset, endOffset, epoch } = batch
  const last = endOffset - 1
  const offsets = last === baseOffset ? `${baseOffset}` : `${baseOffset}..${last}`
  return `${offsets} of epoch ${epoch} (${formatContents(batch)})`
}

export function formatContents(batch: EntryBatch): string {
  const data = committedBatch(batch)
  if (data) return data.records.join(' ')
  const parts: string[] = []
  forEachRecord(batch.bytes, 0, ({ key, value }) => {
    const type = controlRecordType(key)
    if (type === ControlRecordType.LEADER_CHANGE) {
      parts.push(`leader=${decode(LeaderChangeMessage, 0, value!).value.leaderId}`)
    }
  })
  const { kraftVersion, voters } = readControlState([batch])
  if (kraftVersion > 0) parts.push(`kraft.version=${kraftVersion}`)
  if (voters) parts.push(`voters=${voters.ids()}`)
  return parts.join(' ')
}

/** Formats a Raft message as one line. */
export function formatMessage(message: RaftRequest | RaftResponse): string {
  return 'error' in message ? formatResponse(message) : formatRequest(message)
}

function formatRequest(request: RaftRequest): string {
  const { type, epoch } = request
  switch (request.type) {
    case 'Vote': {
      const kind = request.preVote ? 'pre-vote' : 'vote'
      return `${type}: a ${kind} in epoch ${epoch}? log ends at ${request.lastOffset}-${request.lastEpoch}`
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

function formatResponse(response: RaftResponse): string {
  const { type, error, epoch, leaderId } = response
  const leadership = leaderId === -1 ? `epoch ${epoch}` : `${leaderId} leads epoch ${epoch}`
  if (error !== ErrorCode.NONE) return `${type}: ${errorName(error)}, ${leadership}`
  switch (response.type) {
    case 'Vote':
      return `${type}: ${response.granted ? 'yes' : 'no'}, ${leadership}`
    case 'Fetch': {
      const { divergingEpoch, snapshotId, batches, highWatermark } = response
      if (divergingEpoch) {
        return `${type}: epoch ${divergingEpoch.epoch} ends at ${divergingEpoch.offset} here`
      }
      if (snapshotId) return `${type}: snapshot ${snapshotId.offset}-${snapshotId.epoch} first`
      const entries = batches.map(formatBatch).join(', ') || 'nothing new'
      return `${type}: ${entries}; committed: ${highWatermark}`
    }
    case 'FetchSnapshot':
      return `${type}: bytes ${response.position} to ${response.position + response.bytes.length} of ${response.size}`
    default:
      return `${type}: ${leadership}`
  }
}
