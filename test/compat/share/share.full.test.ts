// @tools jdk kafka
// @weight 2
// @timeout 600

import { t } from '#tap'
import { bootstrapFor } from '../../support/bootstrap.ts'
import { compileJava, kill, Scenarios } from '../../support/clients/java.ts'
import { unique } from '../../support/clients/kafkajs.ts'
import { EXPECTED } from './expected.ts'
import {
  assertDeliveries,
  KILLS,
  RECORDS,
  SHORT_TIMEOUTS,
  startMembers,
  waitForProgress,
} from './members.ts'
import { serverFor } from './server.ts'

const bootstrap = await bootstrapFor(t, SHORT_TIMEOUTS)
const classes = await compileJava(t, 'test/compat/share')
const java = new Scenarios(t, classes, bootstrap, [], 'ShareMain')

// Start all scenarios concurrently, because they mostly wait.
const names = Object.keys(EXPECTED)
const seen = names.map((name) => java.run(name, unique('share')))
for (const each of seen) each.catch(() => {})

for (const [at, name] of names.entries()) {
  t.test(name, async (t) => t.strictSame(await seen[at], EXPECTED[name]))
}

t.test('a share group survives killed members', async (t) => {
  const name = unique('share')
  const output: string[] = []
  await java.run('work_to_do', name)
  for (let round = 0; round < KILLS; round++) {
    const members = startMembers(t, classes, bootstrap, name, output)
    await waitForProgress(output)
    await kill(members)
  }
  const last = startMembers(t, classes, bootstrap, name, output)
  t.equal(await java.run('work_is_done', name), RECORDS)
  await kill(last)
  assertDeliveries(t, output)
})

t.test('a share group survives a killed broker', async (t) => {
  const name = unique('share')
  const output: string[] = []
  const server = await serverFor(t, SHORT_TIMEOUTS)
  await server.start()
  await java.run('work_to_do', name, server.bootstrap)
  const members = startMembers(t, classes, server.bootstrap, name, output)
  for (let round = 0; round < KILLS; round++) {
    await waitForProgress(output)
    await server.kill()
    await server.start()
  }
  t.equal(await java.run('work_is_done', name, server.bootstrap), RECORDS)
  await kill(members)
  assertDeliveries(t, output)
})
