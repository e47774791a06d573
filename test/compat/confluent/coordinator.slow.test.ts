// @tools confluent-kafka

import { fileURLToPath } from 'node:url'
import { t } from '#tap'
import { type FaultSpec, startBroker } from '../../../src/index.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { run } from '../../support/run.ts'

const python = process.env.SAMSA_TEST_PYTHON ?? 'python3'
const committer = fileURLToPath(new URL('./committer.py', import.meta.url))

// With Apache Kafka 4.4.0 behind a proxy that injects these faults, the client recovers within seconds.
for (const fault of [
  { kind: 'error', error: 'NOT_COORDINATOR' },
  { kind: 'disconnect', when: 'after' },
]) {
  t.test(`a commit finds its coordinator again after a fault: ${fault.kind}`, async (t) => {
    const records = ['a', 'b', 'c'].map((value) => ({ value }))
    const broker = await startBroker({ seed: { topics: { orders: { records } } } })
    t.teardown(() => broker.close())
    const added = broker.faults.add({ ...fault, api: 'OffsetCommit' } as FaultSpec).once()
    const { code, stderr } = await run(python, [committer, broker.bootstrapServers, '3'])
    t.equal(code, 0, 'exit code', { stderr })
    t.equal(added.hits, 1)
    assertMatch(t, await broker.group('billing').offsets(), [{ offset: 3 }])
  })
}
