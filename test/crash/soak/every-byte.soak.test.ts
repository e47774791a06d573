// @timeout 5400

import { t } from '#tap'
import { crashCoordinatorLogs } from '../broker/truncated-logs.ts'
import { scenarios } from '../every-byte/scenarios.ts'
import { crashSchemaLog } from '../schema-registry/truncated-log.ts'

for (const scenario of scenarios) {
  t.test(`a crash at every byte: ${scenario.name}`, async (t) => {
    const { crashes, failures } = await scenario.crash(1)
    t.strictSame(failures, [])
    t.comment(`${crashes} crashes`)
  })
}

for (const version of [1, 2] as const) {
  t.test(`coordinators crash at every byte, transaction version ${version}`, async (t) => {
    const { crashes, failures } = await crashCoordinatorLogs(version, 1)
    t.strictSame(failures, [])
    t.comment(`${crashes} crashes`)
  })
}

t.test('a schema registry crashes at every byte', async (t) => {
  const { crashes, failures } = await crashSchemaLog(1)
  t.strictSame(failures, [])
  t.comment(`${crashes} crashes`)
})
