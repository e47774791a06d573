// Checks the error table of docs/protocol/exactly-once.md against Apache Kafka's recorded responses.
import { t } from '#tap'
import { errorRows } from '../../../scripts/docs/protocol-pages/transaction-errors.ts'
import { errorName } from '../../../src/protocol/errors.ts'
import { errorCodesIn } from '../../support/requests/expected-errors.ts'
import { scripts } from '../scripts/index.ts'
import { readRecording } from '../support/recordings.ts'

/** The errors that the Java client handles, but that no request provokes from a healthy Kafka 4 broker. */
const NOT_PROVOKED = [
  // Adding to a transaction is valid in every state, or gets CONCURRENT_TRANSACTIONS.
  'AddOffsetsToTxn TRANSACTION_ABORTABLE',
  'AddPartitionsToTxn INVALID_TXN_STATE',
  'AddOffsetsToTxn INVALID_TXN_STATE',
  // The leader returns INVALID_PRODUCER_EPOCH instead.
  'Produce PRODUCER_FENCED',
  // Kafka 4 authorizes a write only by its topic and transactional id.
  'Produce CLUSTER_AUTHORIZATION_FAILED',
  // The coordinator does not know about failed writes.
  'EndTxn TRANSACTION_ABORTABLE',
  // samsa returns it to a superseded request, which Apache Kafka leaves unanswered (docs/deviations.md).
  'JoinGroup REBALANCE_IN_PROGRESS',
  // This needs a damaged log file.
  'Fetch CORRUPT_MESSAGE',
]

const exchanges = (await Promise.all(scripts.map(({ name }) => readRecording(name)))).flat()

t.test('Apache Kafka returns each error of the table for its API', async (t) => {
  const recorded = new Set(
    exchanges.flatMap(({ label, response }) => {
      const api = /(\w+) v\d+$/.exec(label)?.[1]
      return [...errorCodesIn(response)].map((code) => `${api} ${errorName(code)}`)
    }),
  )
  const listed = errorRows.flatMap(({ apis, errors }) =>
    errors === 'other' ? [] : apis.flatMap((api) => errors.map((error) => `${api} ${error}`)),
  )
  t.strictSame(listed, [...new Set(listed)], 'no error has two rows')
  t.strictSame(listed.filter((each) => !recorded.has(each)).sort(), [...NOT_PROVOKED].sort())
})

t.test("after the table's action, only the next transaction is visible", async (t) => {
  const recording = await readRecording('exactly-once')
  const names = recording.flatMap(({ label }) => /^(.+), fails: /.exec(label)?.[1] ?? [])
  t.ok(names.length > 0)
  for (const name of names) {
    const output = recording.find(({ label }) => label === `${name}, output`)
    t.strictSame(output?.response, { values: ['committed'] }, name)
  }
})
