// @tools confluent-kafka

import { fileURLToPath } from 'node:url'
import { t } from '#tap'
import { bootstrapFor } from '../../support/bootstrap.ts'
import { unique } from '../../support/clients/kafkajs.ts'
import { run } from '../../support/run.ts'

const python = process.env.SAMSA_TEST_PYTHON ?? 'python3'
const program = fileURLToPath(new URL('./share.py', import.meta.url))

t.test('Confluent clients consume as members of a share group', async (t) => {
  const args = [program, await bootstrapFor(t), unique('share')]
  const { code, stdout, stderr } = await run(python, args, { timeoutMs: 90_000 })
  t.equal(code, 0, stderr)
  // The expected results, as observed against Apache Kafka.
  t.strictSame(JSON.parse(stdout), {
    first: ['0 x1', '1 x1', '2 x1', '3 x1'],
    committed: [[0, null]],
    again: ['1 x2', '3 x2'],
    other: ['3 x3'],
    next: ['4 x1', '5 x1'],
    accepted: [[0, null]],
  })
})
