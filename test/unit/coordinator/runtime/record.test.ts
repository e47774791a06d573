import { t } from '#tap'
import { groupTombstone } from '../../../../src/coordinator/group/group-records.ts'
import {
  decodeCoordinatorRecord,
  encodeCoordinatorRecords,
} from '../../../../src/coordinator/runtime/record.ts'
import { groupRecords } from '../../../../src/protocol/record-types.ts'

t.test('records encoded together do not overlap, even very large ones', async (t) => {
  const records = [1, 5000, 2, 30_000, 300, 3].map((length) =>
    groupTombstone('ä'.repeat(length / 2 + 1)),
  )
  const decoded = encodeCoordinatorRecords(groupRecords, records).map((bytes) =>
    decodeCoordinatorRecord(groupRecords, bytes),
  )
  t.same(
    decoded.map((record) => record?.key),
    records.map(({ key }) => key),
  )
})
