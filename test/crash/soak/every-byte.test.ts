import t from 'tap'
import { cutLogs } from '../broker/cut-logs.js'
import { stories } from '../every-byte/stories.js'
import { cutSchemas } from '../schema-registry/truncated-log.js'

for (const story of stories) {
  t.test(`a crash at every byte: ${story.name}`, async (t) => {
    const { crashes, failures } = await story.crash(1)
    t.strictSame(failures, [])
    t.comment(`${crashes} crashes`)
  })
}

for (const version of [1, 2] as const) {
  t.test(`coordinators crash at every byte, transaction version ${version}`, async (t) => {
    const { crashes, failures } = await cutLogs(version, 1)
    t.strictSame(failures, [])
    t.comment(`${crashes} crashes`)
  })
}

t.test('a schema registry crashes at every byte', async (t) => {
  const { crashes, failures } = await cutSchemas(1)
  t.strictSame(failures, [])
  t.comment(`${crashes} crashes`)
})
