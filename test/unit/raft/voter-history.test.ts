import { t } from '#tap'
import { buildControlBatch, ControlRecordType } from '../../../src/protocol/records/index.ts'
import { encodeSnapshotHeader, entryBatches, readControlState } from '../../../src/raft/records.ts'
import { VoterHistory } from '../../../src/raft/voter-history.ts'
import { VoterSet } from '../../../src/raft/voter-set.ts'
import { assertMatch } from '../../support/assert-match.ts'

const NOTHING = readControlState([])

/** Returns a batch that changes the voter set at this offset. */
function voters(ids: readonly number[], baseOffset: number) {
  const [batch] = entryBatches(encodeSnapshotHeader(1, 0, 0, VoterSet.ofIds(ids)))
  return { ...batch!, baseOffset, endOffset: baseOffset + 3 }
}

t.test('the configured voters apply until the log has a voter set', async (t) => {
  const history = new VoterHistory(NOTHING)
  history.configure(VoterSet.ofIds([7]))
  t.notOk(history.hasRecordedVoters)
  assertMatch(t, [history.kraftVersion, history.voters.ids()], [0, [7]])
  history.append(voters([1, 2], 0))
  t.ok(history.hasRecordedVoters)
  assertMatch(t, [history.kraftVersion, history.voters.ids()], [1, [1, 2]])
})

t.test('other records do not change the voter set', async (t) => {
  const history = new VoterHistory(readControlState([voters([1], 0)]))
  const type = ControlRecordType.SNAPSHOT_FOOTER
  const records = [{ type, value: Buffer.alloc(2) }]
  const bytes = buildControlBatch({ records, timestamp: 0, partitionLeaderEpoch: 1 })
  history.append(entryBatches(bytes)[0]!)
  t.strictSame(history.voters.ids(), [1])
})

t.test('truncation reverts to the previous voter set', async (t) => {
  const history = new VoterHistory(readControlState([voters([1], 0)]))
  history.append(voters([1, 2], 10))
  history.append(voters([1, 2, 3], 20))
  t.strictSame(history.before(21).voters.ids(), [1, 2, 3])
  t.strictSame(history.before(20).voters.ids(), [1, 2])
  t.strictSame(history.before(10).voters.ids(), [1])
  history.trimBefore(15)
  t.strictSame(history.before(20).voters.ids(), [1, 2])
  history.truncateTo(20)
  t.strictSame(history.voters.ids(), [1, 2])
  const { bytes } = voters([4], 0)
  const snapshotId = { offset: 30, epoch: 1 }
  history.apply({
    type: 'storeSnapshotChunk',
    snapshotId,
    position: 0,
    bytes: bytes.subarray(0, 50),
  })
  history.apply({
    type: 'storeSnapshotChunk',
    snapshotId,
    position: 50,
    bytes: bytes.subarray(50),
  })
  t.strictSame(history.voters.ids(), [1, 2])
  history.apply({ type: 'installSnapshot', snapshotId })
  t.strictSame(history.voters.ids(), [4])
})
