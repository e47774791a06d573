import t from 'tap'
import { bootstrapFor } from '../../support/bootstrap.js'
import { compileJava, kill, Scenarios } from '../../support/clients/java.js'
import { unique } from '../../support/clients/kafkajs.js'
import { EXPECTED } from './expected.js'
import { checkWork, KILLS, RECORDS, SHORT_TIMEOUTS, someMore, startMembers } from './members.js'
import { serverFor } from './server.js'

const bootstrap = await bootstrapFor(t, SHORT_TIMEOUTS)
const classes = await compileJava(t, 'test/compat/share')
const java = new Scenarios(t, classes, bootstrap, [], 'ShareMain')

// They wait more than they work: all are asked for at once, and several run at a time.
const names = Object.keys(EXPECTED)
const seen = names.map((name) => java.seenIn(name, unique('share')))
for (const each of seen) each.catch(() => {})

for (const [at, name] of names.entries()) {
  t.test(name, async (t) => t.strictSame(await seen[at], EXPECTED[name]))
}

t.test('a share group survives killed members', async (t) => {
  const name = unique('share')
  const told: string[] = []
  await java.seenIn('work_to_do', name)
  for (let round = 0; round < KILLS; round++) {
    const members = startMembers(t, classes, bootstrap, name, told)
    await someMore(told)
    await kill(members)
  }
  const last = startMembers(t, classes, bootstrap, name, told)
  t.equal(await java.seenIn('work_is_done', name), RECORDS)
  await kill(last)
  checkWork(t, told)
})

t.test('a share group survives a killed broker', async (t) => {
  const name = unique('share')
  const told: string[] = []
  const server = await serverFor(t, SHORT_TIMEOUTS)
  await server.start()
  await java.seenIn('work_to_do', name, server.bootstrap)
  const members = startMembers(t, classes, server.bootstrap, name, told)
  for (let round = 0; round < KILLS; round++) {
    await someMore(told)
    await server.kill()
    await server.start()
  }
  t.equal(await java.seenIn('work_is_done', name, server.bootstrap), RECORDS)
  await kill(members)
  checkWork(t, told)
})
