// @tools jdk latest-kafka
// @timeout 900

// Gives the Java producer every error code from every API of a transaction, and compares its behavior with
// the error table of docs/protocol/exactly-once.md.
import { join } from 'node:path'
import { t } from '#tap'
import {
  type Action,
  actionAfter,
} from '../../../scripts/docs/protocol-pages/transaction-errors.ts'
import type { ApiName } from '../../../src/protocol/api-keys.ts'
import { ErrorCode, type ErrorName } from '../../../src/protocol/errors.ts'
import { apacheKafkaHome } from '../../support/apache-kafka/apache-kafka.ts'
import { Fixture } from '../../support/broker-fixture.ts'
import { run } from '../../support/run.ts'

/** No error, and the errors that the table omits because Kafka 4 does not return them. */
const OMITTED = ['NONE', 'UNKNOWN_PRODUCER_ID', 'DUPLICATE_SEQUENCE_NUMBER']
const ERRORS = Object.keys(ErrorCode).filter((name) => !OMITTED.includes(name)) as ErrorName[]
const SAFE_DOWNGRADE = 2

/** The APIs to disturb, by transaction version. */
const APIS: Readonly<Record<number, readonly ApiName[]>> = {
  2: ['InitProducerId', 'Produce', 'TxnOffsetCommit', 'EndTxn'],
  1: ['AddPartitionsToTxn', 'Produce', 'AddOffsetsToTxn', 'TxnOffsetCommit', 'EndTxn'],
}

/** Returns the outcome that RunTransactions.java prints for each name. */
async function runTransactions(bootstrapServers: string, names: readonly string[]) {
  const args = [
    ...['-Xmx400m', '-XX:TieredStopAtLevel=1', '-Dorg.slf4j.simpleLogger.defaultLogLevel=off'],
    ...['-cp', join(apacheKafkaHome(), '*'), 'test/compat/transaction-errors/RunTransactions.java'],
    bootstrapServers,
  ]
  const input = names.join('\n')
  const { code, stdout, stderr } = await run('java', args, { input, timeoutMs: 300_000 })
  if (code !== 0) throw new Error(`java: ${code}: ${stderr}`)
  return new Map(stdout.split('\n').map((line) => line.split(' ') as [string, string]))
}

function actionOf(outcome: string | undefined, initRequests: number): Action | undefined {
  if (outcome === 'committed') return 'retry'
  if (outcome === 'recovered') return initRequests > 1 ? 'reinitialize' : 'abort and rewind'
  return outcome === 'failed' ? 'stop' : undefined
}

for (const level of [2, 1]) {
  for (const api of APIS[level]!) {
    t.test(`${api} in transaction version ${level}`, async (t) => {
      const fixture = await Fixture.start(t)
      const { faults, bootstrapServers } = fixture.broker
      await fixture.createTopic('orders')
      if (level < 2) {
        const update = { feature: 'transaction.version', maxVersionLevel: level }
        const featureUpdates = [{ ...update, upgradeType: SAFE_DOWNGRADE }]
        const body = { featureUpdates, timeoutMs: 10_000, validateOnly: false }
        t.equal((await fixture.client().request('UpdateFeatures', 2, body)).errorCode, 0)
      }
      const cases = ERRORS.map((error) => ({
        error,
        fault: faults.error(api, error, { clientId: error }).once(),
        // Only counts the requests.
        inits: faults.delay('InitProducerId', 0, { clientId: error }),
      }))
      const outcomes = await runTransactions(bootstrapServers, ERRORS)
      const differences = cases.flatMap(({ error, fault, inits }) => {
        if (fault.hits !== 1) return [`${error} was not injected`]
        const actual = actionOf(outcomes.get(error), inits.calls)
        const listed = actionAfter(api, error)
        // In version 2, the abort itself provides the new epoch.
        const expected = listed === 'reinitialize' && level === 2 ? 'abort and rewind' : listed
        return actual === expected ? [] : [`${error}: ${actual} instead of ${expected}`]
      })
      t.strictSame(differences, [])
    })
  }
}
